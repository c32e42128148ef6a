// Shows the last 15 minutes of CPU and memory usage.
import type { UsageHistory } from "@schema";
import { useFetch } from "@/api/views";
import { bytes, megahertz } from "@/lib/format";
import { Loaded } from "./layout";
import { lazy } from "./lazy";

const Chart = lazy(() => import("./chart"));

/** `limitsOf` returns MHz and MiB. */
export function Usage({ path, limitsOf }: { path: string; limitsOf(task: string): { cpu: number; memory: number } }) {
  const state = useFetch<UsageHistory>(path, { every: 3000 });
  const sampled = state.data?.Series.filter((series) => series.Time.length > 0) ?? [];
  const charts = sampled.map(({ Task, Time, CPU, Memory }) => (
    <div key={Task} class="charts">
      <Chart
        name={Task ? `CPU of ${Task}` : "CPU"}
        times={Time}
        values={CPU}
        limit={limitsOf(Task).cpu}
        format={megahertz}
      />
      <Chart
        name={Task ? `Memory of ${Task}` : "Memory"}
        times={Time}
        values={Memory}
        limit={limitsOf(Task).memory * 2 ** 20}
        format={bytes}
      />
    </div>
  ));
  return (
    <Loaded state={state}>
      {() => (charts.length > 0 ? charts : <p class="muted">The node has no recent samples.</p>)}
    </Loaded>
  );
}
