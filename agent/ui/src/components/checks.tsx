// Shows the results of an allocation's health checks, as its node has them.
import { route } from "@/api/http";
import { useFetch } from "@/api/views";
import { Loaded } from "./layout";
import { State } from "./values";

type Results = Record<string, { ID: string; Check: string; Service: string; Status: string; Output: string }>;

export function Checks({ allocation, service }: { allocation: string; service?: string }) {
  const state = useFetch<Results>(route(`client/allocation/${allocation}/checks`), { every: 5000 });
  const checks = Object.values(state.data ?? {}).filter((one) => !service || one.Service === service);
  return (
    <Loaded state={state}>
      {() => (
        <ul class="lines">
          {checks.length === 0 && <li class="muted">No health check has a result.</li>}
          {checks.map((one) => (
            <li key={one.ID}>
              <div>
                {one.Check}
                <div class="muted">{one.Output}</div>
              </div>
              <State is={one.Status} />
            </li>
          ))}
        </ul>
      )}
    </Loaded>
  );
}
