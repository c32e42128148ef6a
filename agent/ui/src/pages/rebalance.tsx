// Plans a rebalance, and shows the moves of the latest one.
import type { Rebalance } from "@schema";
import { type Action, drover } from "@/actions/action";
import { ActionButton } from "@/actions/buttons";
import { put, remove, route } from "@/api/http";
import { lacks } from "@/api/session";
import { useFetch } from "@/api/views";
import { Grid, Header, Loaded, Needs, Panel, Tabs } from "@/components/layout";
import { State } from "@/components/values";
import { counted } from "@/lib/format";
import { allocationLink } from "@/lib/links";
import { link, navigate, param } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

const PLANNED_ROWS_MAX = 200;
const GOALS: Record<string, string> = { spread: "preferences", room: "blocked", consolidate: "empty" };

const start = (plan: Rebalance, goal: string): Action => ({
  label: "Start",
  subject: "the rebalance",
  missing: lacks("operator:write"),
  reach: () => `moves ${counted(plan.Moves.length, "allocation")}, within the disruption budget of each group`,
  command: () => drover("operator rebalance", { goal, apply: true }),
  async run() {
    await put(route("operator/rebalance"), plan);
    navigate(link("rebalance"));
  },
});

const stop = (): Action => ({
  label: "Stop",
  subject: "the rebalance",
  missing: lacks("operator:write"),
  reach: () => "cancels the moves that are not complete",
  command: () => drover("operator rebalance", { cancel: true }),
  run: () => remove(route("operator/rebalance")),
});

const withWarning = (text: string, warning?: string) => (warning ? `${text}. The move ${warning}.` : text);

const Plan = ({ goal }: { goal: string }) => (
  <Loaded state={useFetch<Rebalance>(route("operator/rebalance/plan", { goals: goal }))}>
    {(plan) => (
      <Panel
        title={plan.Moves.length > 0 ? `A plan of ${counted(plan.Moves.length, "move")}` : "No move would help"}
        tools={plan.Moves.length > 0 && <ActionButton action={start(plan, goal)} />}
      >
        <Grid
          head={["Allocation", "Namespace", "From", "To", "Gain"]}
          rows={plan.Moves.slice(0, PLANNED_ROWS_MAX).map((one) => [
            one.Name,
            one.Namespace,
            one.FromNode,
            one.ToNode,
            withWarning(one.Gain, one.Warning),
          ])}
        />
        {plan.Moves.length > PLANNED_ROWS_MAX && <p>Only the first {PLANNED_ROWS_MAX} moves are shown.</p>}
        {plan.Notes.map((note) => (
          <p key={note}>{note}.</p>
        ))}
      </Panel>
    )}
  </Loaded>
);

const moveTable: TableSpec<"moves"> = {
  view: "moves",
  noun: "moves",
  order: "Position",
  id: (row) => row.AllocID,
  href: (row) => allocationLink(row.AllocID),
  columns: [
    { title: "Allocation", order: "Name", width: 200, cell: (row) => row.Name },
    { title: "State", order: "State", width: 120, phone: "beside", cell: (row) => <State is={row.Status} /> },
    namespaceColumn,
    { title: "Move", order: "Position", width: 220, cell: (row) => `${row.FromNode} → ${row.ToNode}` },
    {
      title: "Gain or cause",
      phone: "below",
      cell: (row) => withWarning(row.StatusDescription || row.Gain, row.Warning),
    },
  ],
  empty: "No rebalance has run. The other tabs plan one.",
};

export function RebalancePage() {
  const tab = param("plan") || "moves";
  const goal = GOALS[tab];
  return (
    <>
      <Header title="Rebalance">{!goal && <ActionButton action={stop()} />}</Header>
      <Tabs tabs={["moves", ...Object.keys(GOALS)]} current={tab} href={(plan) => link("rebalance", { plan })} />
      <Needs right="operator:read">{goal ? <Plan key={goal} goal={goal} /> : <Table spec={moveTable} />}</Needs>
    </>
  );
}
