// Shows how the scheduler went from all nodes to none, with the rule and the count of each step.
import type { AllocMetric } from "@schema";
import { number } from "@/lib/format";
import { Grid } from "./layout";
import { Meter } from "./values";

export function Funnel({ metrics }: { metrics: AllocMetric }) {
  if (metrics.QuotaExhausted && metrics.NodesEvaluated === 0) return <p>Quota: {metrics.QuotaExhausted.join(", ")}</p>;
  const all = Math.max(metrics.NodesInPool, metrics.NodesEvaluated);
  const rules = [
    { rule: "Not in the job's datacenters", removed: all - metrics.NodesEvaluated },
    ...Object.entries(metrics.ConstraintFiltered ?? {}).map(([rule, removed]) => ({
      rule: `Constraint: ${rule}`,
      removed,
    })),
    ...Object.entries(metrics.DimensionExhausted ?? {}).map(([rule, removed]) => ({
      rule: `Exhausted: ${rule}`,
      removed,
    })),
  ].filter((step) => step.removed > 0);
  let left = all;
  const rows = [{ rule: `Ready nodes in the pool ${metrics.NodePool}`, removed: 0 }, ...rules].map(
    ({ rule, removed }) => {
      left -= removed;
      return [
        rule,
        removed && `−${number(removed)}`,
        <Meter key={rule} value={left} of={all}>
          {number(left)}
        </Meter>,
      ];
    },
  );
  return <Grid head={["Step", "Removed", "Nodes left"]} rows={rows} />;
}
