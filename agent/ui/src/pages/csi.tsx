// The tables of CSI volumes and of their plugins.
import { Facts } from "@/components/layout";
import { State } from "@/components/values";
import { bytes, shortId } from "@/lib/format";
import { allocationLink } from "@/lib/links";
import { link } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";

export const csiVolumeTable: TableSpec<"csi-volumes"> = {
  view: "csi-volumes",
  noun: "volumes",
  order: "ID",
  id: (row) => row.ID,
  columns: [
    { title: "Volume", order: "ID", cell: (row) => row.ID },
    {
      title: "State",
      width: 130,
      phone: "beside",
      cell: (row) => <State is={row.Schedulable ? "ready" : "unavailable"} />,
    },
    { title: "Claims", width: 90, cell: (row) => row.Claims?.length ?? 0 },
    {
      title: "Plugin",
      order: "PluginID",
      width: 160,
      phone: "below",
      cell: (row) => <a href={link("storage/plugins", { open: row.PluginID })}>{row.PluginID}</a>,
    },
    { title: "Capacity", order: "Capacity", width: 110, cell: (row) => (row.Capacity ? bytes(row.Capacity) : "") },
    namespaceColumn,
  ],
  detail: (row) => (
    <Facts
      of={{
        "External ID": row.ExternalID,
        "Access modes": row.RequestedCapabilities?.map((one) => one.AccessMode).join(", "),
        Claims: row.Claims?.map((claim) => (
          <div key={claim.AllocID}>
            <a href={allocationLink(claim.AllocID)}>{shortId(claim.AllocID)}</a> {claim.Writes ? "writer" : "reader"},{" "}
            {claim.State}
            {claim.Reason && `: ${claim.Reason}`}
          </div>
        )),
      }}
    />
  ),
  empty: "There are no CSI volumes. The command drover volume create adds one.",
};

export const csiPluginTable: TableSpec<"csi-plugins"> = {
  view: "csi-plugins",
  noun: "plugins",
  order: "ID",
  id: (row) => row.ID,
  columns: [
    { title: "Plugin", order: "ID", cell: (row) => row.ID },
    { title: "Provider", order: "Provider", width: 240, cell: (row) => row.Provider },
    {
      title: "Healthy controllers",
      width: 170,
      cell: (row) => `${row.ControllersHealthy} of ${row.ControllersExpected}`,
    },
    {
      title: "Healthy nodes",
      width: 140,
      phone: "beside",
      cell: (row) => `${row.NodesHealthy} of ${row.NodesExpected}`,
    },
  ],
  detail: (row) => <Facts of={{ Provider: row.Provider, Version: row.Version }} />,
  empty: "There are no CSI plugins. A task with a csi_plugin block runs one.",
};
