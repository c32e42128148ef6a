// The list of all work that is held back.
import type { Wait } from "@schema";
import { Facts, Header, Needs } from "@/components/layout";
import { Time } from "@/components/values";
import { WaitDetails, waitSentence } from "@/components/waits";
import { shortId } from "@/lib/format";
import { allocationLink, jobLink, nodeLink } from "@/lib/links";
import { link, param, selectedNamespace } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

function WaitFacts({ wait }: { wait: Wait }) {
  const node = (id: string) => id && <a href={nodeLink(id)}>{shortId(id)}</a>;
  const facts = {
    Kind: wait.Kind,
    Job: <a href={jobLink(wait.Namespace, wait.JobID)}>{wait.JobID}</a>,
    Allocation: wait.AllocationID && <a href={allocationLink(wait.AllocationID)}>{shortId(wait.AllocationID)}</a>,
    Allocations: wait.Allocations > 1 && wait.Allocations,
    Node: node(wait.NodeID),
    "Waits for node": wait.HolderNodeID !== wait.NodeID && node(wait.HolderNodeID),
  };
  return (
    <>
      <p>{waitSentence(wait)}</p>
      <WaitDetails wait={wait} />
      <Facts of={facts} />
    </>
  );
}

const waitTable: TableSpec<"waits"> = {
  view: "waits",
  noun: "waits",
  order: "Since",
  id: (wait) => wait.ID,
  columns: [
    { title: "What waits", order: "Subject", width: 220, cell: (wait) => wait.Subject },
    {
      title: "Reason",
      order: "Reason",
      phone: "below",
      cell: (wait) => <span title={wait.Reason}>{wait.Reason}</span>,
    },
    { title: "Since", order: "Since", width: 110, phone: "beside", cell: (wait) => <Time at={wait.Since} /> },
    { title: "Ends by", order: "Until", width: 110, cell: (wait) => <Time at={wait.Until} /> },
    { title: "Kind", order: "State", width: 110, cell: (wait) => wait.Kind },
    { title: "Job", order: "JobID", width: 140, cell: (wait) => wait.JobID },
    namespaceColumn,
  ],
  detail: (wait) => <WaitFacts wait={wait} />,
  empty: "Nothing waits.",
};

export function WaitsPage() {
  const [job, node] = [param("job"), param("node")];
  const only = [job && `job ${job}`, node && `node ${shortId(node)}`].filter(Boolean).join(" and ");
  const subtitle = only && (
    <>
      <span>of {only}</span>
      <a href={link("waits")}>Show all</a>
    </>
  );
  return (
    <>
      <Header title="Waits" subtitle={subtitle} />
      <Needs right="read-job" namespace={selectedNamespace()}>
        <Table spec={waitTable} scope={{ job, node }} />
      </Needs>
    </>
  );
}
