// Shows why something is not as it should be.
import type { Cause, LogMatches } from "@schema";
import type { ComponentChildren } from "preact";
import { route } from "@/api/http";
import { useFetch } from "@/api/views";
import { counted } from "@/lib/format";
import { ColoredText } from "@/logs/colored_text";
import { Funnel } from "./funnel";
import { Code, Loaded, Needs } from "./layout";
import { State, Time, toneOf } from "./values";
import { WaitDetails } from "./waits";

export const Sentence = ({ cause }: { cause: Cause }) => (
  <span title={cause.Text}>
    <State is={cause.Severity}>
      {cause.Text}
      {cause.RetryAt && (
        <>
          , next try <Time at={cause.RetryAt} />
        </>
      )}
    </State>
  </span>
);

export function reachOf({ Allocations, Nodes }: Cause): string {
  if (!Allocations) return "";
  return counted(Allocations, "allocation") + (Nodes ? ` on ${counted(Nodes, "node")}` : "");
}

function LastOutput({ cause, type }: { cause: Cause; type: "stderr" | "stdout" }) {
  const state = useFetch<LogMatches>(
    route(`client/fs/search/${cause.AllocationID}`, { task: cause.Task, type, limit: 6 }),
    { revision: cause.RetryAt },
  );
  if (state.data?.Lines.length === 0)
    return type === "stderr" ? (
      <LastOutput cause={cause} type="stdout" />
    ) : (
      <p class="muted">The task wrote no output.</p>
    );
  return (
    <Loaded state={state}>
      {({ Lines }) => (
        <figure>
          <figcaption>The last lines of {type}</figcaption>
          <Code>
            <ColoredText text={Lines.map((line) => line.Text).join("\n")} />
          </Code>
        </figure>
      )}
    </Loaded>
  );
}

/** With `logsOf`, which is a namespace, the card of a failed task also shows its last output. */
export function CauseCard({
  cause,
  logsOf,
  children,
}: {
  cause: Cause;
  logsOf?: string;
  children?: ComponentChildren;
}) {
  const details = [cause.Group && `group ${cause.Group}`, cause.Task && `task ${cause.Task}`, reachOf(cause)];
  return (
    <div class={`cause ${toneOf(cause.Severity)}`}>
      <div class="line">
        <div>
          <strong>
            <Sentence cause={cause} />
          </strong>
          <div class="muted">{details.filter(Boolean).join(" · ")}</div>
        </div>
        <div class="buttons">{children}</div>
      </div>
      {cause.Wait && <WaitDetails wait={cause.Wait} />}
      {cause.Metrics && <Funnel metrics={cause.Metrics} />}
      {logsOf && cause.Kind === "TASK_FAILED" && cause.Task && (
        <Needs right="read-logs" namespace={logsOf}>
          <LastOutput cause={cause} type="stderr" />
        </Needs>
      )}
    </div>
  );
}
