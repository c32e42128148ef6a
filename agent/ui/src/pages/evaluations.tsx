// The list of evaluations.
import type { Evaluation } from "@schema";
import { Funnel } from "@/components/funnel";
import { Facts, Header, Needs } from "@/components/layout";
import { State, Time } from "@/components/values";
import { milliseconds, shortId } from "@/lib/format";
import { jobLink, nodeLink } from "@/lib/links";
import { changedLink, selectedNamespace } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

const stateOf = (row: Evaluation) => (
  <State is={row.Status}>
    {row.Status}
    {row.FailedTGAllocs && ", with unplaced allocations"}
    {row.Status === "pending" && milliseconds(row.WaitUntil) > 0 && (
      <>
        , due <Time at={row.WaitUntil} />
      </>
    )}
  </State>
);

function detail(row: Evaluation) {
  const other = (id: string) => id && <a href={changedLink({ open: id })}>{shortId(id)}</a>;
  const facts = {
    State: stateOf(row),
    Description: row.StatusDescription,
    Job: <a href={jobLink(row.Namespace, row.JobID)}>{row.JobID}</a>,
    Trigger: row.TriggeredBy,
    Node: row.NodeID && <a href={nodeLink(row.NodeID)}>{shortId(row.NodeID)}</a>,
    Priority: row.Priority,
    Previous: other(row.PreviousEval),
    Next: other(row.NextEval || row.BlockedEval),
    ID: <code>{row.ID}</code>,
  };
  return (
    <>
      <Facts of={facts} />
      {Object.entries(row.FailedTGAllocs ?? {}).map(([group, metrics]) => (
        <figure key={group}>
          <figcaption>The group {group} was not placed</figcaption>
          <Funnel metrics={metrics} />
        </figure>
      ))}
    </>
  );
}

export const evaluationTable: TableSpec<"evaluations"> = {
  view: "evaluations",
  noun: "evaluations",
  order: "-CreateTime",
  id: (row) => row.ID,
  columns: [
    {
      title: "Evaluation",
      order: "JobID",
      cell: (row) => (
        <>
          <code class="muted">{shortId(row.ID)}</code> {row.JobID}
        </>
      ),
    },
    { title: "State", order: "State", phone: "below", cell: stateOf },
    { title: "Trigger", order: "TriggeredBy", width: 170, phone: "beside", cell: (row) => row.TriggeredBy },
    namespaceColumn,
    { title: "Created", order: "CreateTime", width: 116, cell: (row) => <Time at={row.CreateTime} /> },
  ],
  detail,
  empty: "There are no evaluations. Each change to a job or a node makes the scheduler evaluate the affected jobs.",
};

export const EvaluationsPage = () => (
  <>
    <Header title="Evaluations" />
    <Needs right="read-job" namespace={selectedNamespace()}>
      <Table spec={evaluationTable} />
    </Needs>
  </>
);
