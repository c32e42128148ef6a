// The lists of namespaces and node pools.
import type { NodePool } from "@schema";
import { ActionButton, ActionButtons } from "@/actions/buttons";
import { deleteName, saveName } from "@/actions/names";
import { lacks } from "@/api/session";
import { useSummary } from "@/api/views";
import { Facts, Header } from "@/components/layout";
import { link } from "@/lib/router";
import type { Column, TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export const nameColumns: Column<{ Name: string; Description: string }>[] = [
  { title: "Name", order: "Name", width: 220, cell: (row) => row.Name },
  { title: "Description", order: "Description", phone: "below", cell: (row) => row.Description },
];

export const namespaceTable: TableSpec<"namespaces"> = {
  view: "namespaces",
  noun: "namespaces",
  order: "Name",
  id: (row) => row.Name,
  columns: nameColumns,
  detail: (row) => (
    <Facts
      of={{
        Description: row.Description,
        Jobs: <a href={link("jobs", { namespace: row.Name })}>List its jobs</a>,
        Quota: row.Quota && <a href={link("quotas", { search: row.Quota })}>{row.Quota}</a>,
        "Default pool": row.NodePoolConfiguration?.Default,
        "Allowed pools": row.NodePoolConfiguration?.Allowed?.join(", "),
        "Denied pools": row.NodePoolConfiguration?.Denied?.join(", "),
        "Allowed drivers": row.Capabilities?.EnabledTaskDrivers?.join(", "),
        "Forbidden drivers": row.Capabilities?.DisabledTaskDrivers?.join(", "),
        Metadata: row.Meta && <Facts of={row.Meta} />,
      }}
    />
  ),
  actions: (row) => [
    saveName("namespace", lacks("management"), row),
    ...(row.Name === "default" ? [] : [deleteName("namespace", lacks("management"), row.Name)]),
  ],
  empty: "This token has no rights in any namespace.",
};

// Rights are granted by the pool's name.
function PoolDetail({ pool }: { pool: NodePool }) {
  const rights = useSummary("rights", { id: pool.Name }).data;
  const missing = (capability: string) =>
    rights?.Management || rights?.NodePool.includes(capability)
      ? undefined
      : `the capability ${capability} for this pool`;
  return (
    <>
      <Facts
        of={{
          Description: pool.Description,
          Nodes: <a href={link("clients", { search: pool.Name !== "all" && pool.Name })}>List its nodes</a>,
          Algorithm: pool.SchedulerConfiguration?.SchedulerAlgorithm,
          Metadata: pool.Meta && <Facts of={pool.Meta} />,
        }}
      />
      {rights && !["all", "default"].includes(pool.Name) && (
        <div class="buttons">
          <ActionButtons
            actions={[
              saveName("node pool", missing("write"), pool),
              deleteName("node pool", missing("delete"), pool.Name),
            ]}
          />
        </div>
      )}
    </>
  );
}

export const nodePoolTable: TableSpec<"node-pools"> = {
  view: "node-pools",
  noun: "node pools",
  order: "Name",
  id: (row) => row.Name,
  columns: nameColumns,
  detail: (row) => <PoolDetail pool={row} />,
  empty: "This needs the capability read for a node pool.",
};

export const NamespacesPage = () => (
  <>
    <Header title="Namespaces">
      <ActionButton action={saveName("namespace", lacks("management"))} />
    </Header>
    <Table spec={namespaceTable} />
  </>
);

export function NodePoolsPage() {
  const mayWriteAny = useSummary("rights", { id: "*" }).data?.NodePool.includes("write") || !lacks("management");
  return (
    <>
      <Header title="Node pools">
        <ActionButton
          action={saveName("node pool", mayWriteAny ? undefined : "the capability write for all node pools")}
        />
      </Header>
      <Table spec={nodePoolTable} />
    </>
  );
}
