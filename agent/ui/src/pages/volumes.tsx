// The page of volumes, with the lists of dynamic host volumes and of the claims on them.
import { Facts, Header, Needs, Tabs } from "@/components/layout";
import { State } from "@/components/values";
import { bytes, shortId } from "@/lib/format";
import { allocationLink, jobLink } from "@/lib/links";
import { link, selectedNamespace } from "@/lib/router";
import { csiPluginTable, csiVolumeTable } from "@/pages/csi";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

const nodeOf = (id: string) => <a href={link(`clients/${id}`)}>{shortId(id)}</a>;

const volumeTable: TableSpec<"host-volumes"> = {
  view: "host-volumes",
  noun: "volumes",
  order: "State",
  id: (row) => row.ID,
  columns: [
    { title: "Volume", order: "Name", cell: (row) => row.Name },
    { title: "State", order: "State", width: 130, phone: "beside", cell: (row) => <State is={row.State} /> },
    { title: "Node", width: 110, phone: "below", cell: (row) => nodeOf(row.NodeID) },
    { title: "Plugin", order: "PluginID", width: 130, cell: (row) => row.PluginID },
    {
      title: "Capacity",
      order: "CapacityBytes",
      width: 110,
      cell: (row) => (row.CapacityBytes ? bytes(row.CapacityBytes) : ""),
    },
    namespaceColumn,
  ],
  detail: (row) => (
    <Facts
      of={{
        ID: row.ID,
        Reason: row.StateDescription,
        Node: nodeOf(row.NodeID),
        Path: row.HostPath,
        "Access modes": row.RequestedCapabilities?.map((one) => one.AccessMode).join(", "),
      }}
    />
  ),
  empty: "There are no dynamic host volumes. The command drover volume create adds one.",
};

const claimTable: TableSpec<"volume-claims"> = {
  view: "volume-claims",
  noun: "claims",
  order: "AllocName",
  id: (row) => row.ID,
  columns: [
    { title: "Allocation", order: "AllocName", cell: (row) => row.AllocName },
    {
      title: "Volume",
      order: "VolumeName",
      width: 220,
      phone: "below",
      cell: (row) => <a href={link("storage", { open: row.VolumeID })}>{row.VolumeName}</a>,
    },
    namespaceColumn,
  ],
  detail: (row) => (
    <Facts
      of={{
        ID: row.ID,
        Job: <a href={jobLink(row.Namespace, row.JobID)}>{row.JobID}</a>,
        "Latest allocation": <a href={allocationLink(row.AllocID)}>{shortId(row.AllocID)}</a>,
      }}
    />
  ),
  empty: "There are no claims. A volume block with sticky = true makes one for each allocation.",
};

const TABS = ["volumes", "claims", "CSI", "plugins"];

const VolumeList = ({ tab }: { tab: string }) => {
  if (tab === "plugins") return <Table spec={csiPluginTable} />;
  if (tab === "CSI") return <Table spec={csiVolumeTable} />;
  return (
    <Needs right="host-volume-read" namespace={selectedNamespace()}>
      {tab === "claims" ? <Table spec={claimTable} /> : <Table spec={volumeTable} />}
    </Needs>
  );
};

export const VolumesPage = ({ tab }: { tab: string }) => (
  <>
    <Header title="Volumes" />
    <Tabs tabs={TABS} current={TABS.includes(tab) ? tab : "volumes"} href={(one) => link(`storage/${one}`)} />
    <VolumeList key={tab} tab={tab} />
  </>
);
