// The nodes, as a list or as a map.
import { nodeActions } from "@/actions/nodes";
import { Header, Needs, Tabs } from "@/components/layout";
import { Meter, State } from "@/components/values";
import { nodeLink } from "@/lib/links";
import { link } from "@/lib/router";
import { NodeMapView } from "@/map/view";
import type { TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export const nodeTable: TableSpec<"nodes"> = {
  view: "nodes",
  noun: "nodes",
  order: "State",
  id: (row) => row.ID,
  href: (row) => nodeLink(row.ID),
  columns: [
    { title: "Node", order: "Name", cell: (row) => row.Name },
    { title: "State", order: "State", width: 120, phone: "beside", cell: (row) => <State is={row.State} /> },
    { title: "Allocations", order: "Allocations", width: 100, cell: (row) => row.Reserved.Allocations },
    {
      title: "CPU",
      order: "CPU",
      width: 130,
      cell: ({ Reserved }) => <Meter value={Reserved.CPU} of={Reserved.CPUTotal} />,
    },
    {
      title: "Memory",
      order: "Memory",
      width: 130,
      phone: "below",
      cell: ({ Reserved }) => <Meter value={Reserved.Memory} of={Reserved.MemoryTotal} />,
    },
    { title: "Pool", order: "NodePool", width: 100, cell: (row) => row.NodePool },
    { title: "Datacenter", order: "Datacenter", width: 110, cell: (row) => row.Datacenter },
    { title: "Release", order: "Release", width: 80, cell: (row) => row.Release },
    { title: "Class", order: "NodeClass", width: 100, cell: (row) => row.NodeClass },
  ],
  actions: nodeActions,
  empty: (
    <p>
      No node has joined. Start one with <code>drover agent -client -servers=ADDRESS</code>.
    </p>
  ),
};

export const NodesPage = ({ tab }: { tab: "list" | "map" }) => (
  <>
    <Header title="Nodes" />
    <Tabs tabs={["list", "map"]} current={tab} href={(one) => link(one === "map" ? "topology" : "clients")} />
    <Needs right="node:read">{tab === "map" ? <NodeMapView /> : <Table spec={nodeTable} />}</Needs>
  </>
);
