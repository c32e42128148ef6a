// Shows what running a job would do.
import type { DesiredUpdates } from "@schema";
import { Diff } from "@/components/diff";
import { Funnel } from "@/components/funnel";
import { Facts, Grid } from "@/components/layout";
import { State, Time } from "@/components/values";
import { counted, milliseconds } from "@/lib/format";
import type { Plan } from "./submit";

function effectsOf(updates: Omit<DesiredUpdates, "Group">): string {
  const effects = {
    new: updates.Place,
    "as a canary": updates.Canary,
    "stopped and replaced": updates.DestructiveUpdate,
    "updated without a restart": updates.InPlaceUpdate,
    moved: updates.Migrate,
    stopped: updates.Stop,
    "unchanged for now": updates.Ignore,
  };
  return Object.entries(effects)
    .filter(([, count]) => count)
    .map(([effect, count]) => `${count} ${effect}`)
    .join(", ");
}

export function PlanResult({ plan }: { plan: Plan }) {
  const { DesiredTGUpdates, PreemptedAllocs } = plan.Annotations;
  return (
    <>
      {!plan.FailedTGAllocs && DesiredTGUpdates && <State is="success">Everything fits.</State>}
      {Object.entries(plan.FailedTGAllocs ?? {}).map(([group, metrics]) => (
        <div key={group} class="cause warn">
          <State is="waiting">
            No node takes {counted(metrics.CoalescedFailures + 1, "allocation")} of the group {group}.
          </State>
          <Funnel metrics={metrics} />
        </div>
      ))}
      {DesiredTGUpdates && (
        <Grid
          head={["Group", "Allocations"]}
          rows={Object.entries(DesiredTGUpdates).map(([group, updates]) => [group, effectsOf(updates)])}
        />
      )}
      {PreemptedAllocs && (
        <div class="cause warn">
          <State is="warning">This preempts {counted(PreemptedAllocs.length, "allocation")}.</State>
          <Grid head={["Allocation", "Node"]} rows={PreemptedAllocs.map((one) => [one.Name, one.NodeName])} />
        </div>
      )}
      {milliseconds(plan.NextPeriodicLaunch) > 0 && (
        <Facts of={{ "Next run": <Time at={plan.NextPeriodicLaunch} /> }} />
      )}
      {plan.Warnings && <p class="notice warn">{plan.Warnings}</p>}
      {plan.Diff.Type !== "Added" && <Diff diff={plan.Diff} />}
    </>
  );
}
