// The list of allocations.
import type { AllocRow } from "@schema";
import { allocationActions } from "@/actions/allocations";
import { Sentence } from "@/components/cause";
import { Header, Needs } from "@/components/layout";
import { State, Time } from "@/components/values";
import { allocationShellTab, DockButton } from "@/dock/tabs";
import { counted, shortId } from "@/lib/format";
import { allocationLink, nodeLink } from "@/lib/links";
import { selectedNamespace } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export const AllocationState = ({ row }: { row: AllocRow }) => (
  <>
    {row.Cause ? <Sentence cause={row.Cause} /> : <State is={row.State} />}
    {row.Restarts > 0 && <span class="muted"> · {counted(row.Restarts, "restart")}</span>}
  </>
);

export const allocationTable: TableSpec<"allocations"> = {
  view: "allocations",
  noun: "allocations",
  order: "-CreateTime",
  id: (row) => row.ID,
  href: (row) => allocationLink(row.ID),
  columns: [
    {
      title: "Allocation",
      order: "Name",
      cell: (row) => (
        <>
          <code class="muted">{shortId(row.ID)}</code> {row.Name}
        </>
      ),
    },
    { title: "State", order: "State", phone: "below", cell: (row) => <AllocationState row={row} /> },
    {
      title: "Node",
      order: "NodeName",
      width: 150,
      phone: "beside",
      cell: (row) => <a href={nodeLink(row.NodeID)}>{row.NodeName}</a>,
    },
    namespaceColumn,
    { title: "Version", order: "Version", width: 100, cell: (row) => `v${row.Version}${row.Canary ? " canary" : ""}` },
    { title: "Created", order: "CreateTime", width: 116, cell: (row) => <Time at={row.CreateTime} /> },
  ],
  shortcuts: (row) => (
    <>
      <a class="button" data-key="l" href={allocationLink(row.ID, "logs")}>
        Logs
      </a>
      {row.State === "running" && <DockButton label="Shell" tab={allocationShellTab(row)} />}
    </>
  ),
  actions: allocationActions,
  empty: "There are no allocations. An allocation is one instance of a job's group on a node.",
};

export const AllocationsPage = () => (
  <>
    <Header title="Allocations" />
    <Needs right="read-job" namespace={selectedNamespace()}>
      <Table spec={allocationTable} />
    </Needs>
  </>
);
