// Edits a job file, then plans it, then runs it. A draft survives a reload of the tab.
import { useState } from "preact/hooks";
import { drover } from "@/actions/action";
import { lacks } from "@/api/session";
import { selectedRegion } from "@/api/settings";
import { Code, Needs, Panel, Problem } from "@/components/layout";
import { lazy } from "@/components/lazy";
import { decodeText } from "@/lib/bytes";
import { useTask } from "@/lib/hooks";
import { jobLink } from "@/lib/links";
import { isPhone } from "@/lib/media";
import { navigate } from "@/lib/router";
import { PlanResult } from "./plan";
import { type Draft, type Planned, planJob, runJob } from "./submit";

const CodeEditor = lazy(() => import("./code_editor"));

function useDraft(name: string) {
  const key = `draft/${selectedRegion()}/${name}`;
  const [draft, setDraft] = useState<Draft | null>(() => JSON.parse(sessionStorage.getItem(key) ?? "null"));
  const [isStored, setStored] = useState(true);
  function save(next: Draft | null) {
    setDraft(next);
    sessionStorage.removeItem(key);
    try {
      if (next) sessionStorage.setItem(key, JSON.stringify(next));
      setStored(true);
    } catch {
      setStored(false);
    }
  }
  return { edited: draft, isStored, save };
}

async function textOf(file: File): Promise<string> {
  const data = new Uint8Array(await file.arrayBuffer());
  try {
    return decodeText(data, true).replace(/\r\n?/g, "\n");
  } catch {
    throw new Error(`${file.name} is neither UTF-8 nor UTF-16. Save it as UTF-8.`);
  }
}

export function Editor({ name, namespace, original }: { name: string; namespace: string; original: Draft }) {
  const { edited, isStored, save } = useDraft(name);
  const draft = edited ?? original;
  const [lastPlan, setPlanned] = useState<Planned | null>(null);
  const planned =
    lastPlan?.draft.source === draft.source && lastPlan.draft.variables === draft.variables ? lastPlan : null;
  const task = useTask();

  function change(part: Partial<Draft>) {
    const next = { ...draft, ...part };
    save(next.source === original.source && next.variables === original.variables ? null : next);
  }

  async function plan() {
    setPlanned(null);
    setPlanned(await planJob(draft, namespace));
    if (isPhone.value) requestAnimationFrame(() => document.querySelector(".editor > .panel")?.scrollIntoView());
  }

  async function run(confirmed: Planned) {
    await runJob(confirmed);
    save(null);
    const [region] = confirmed.regions;
    navigate(jobLink(confirmed.job.Namespace, confirmed.job.ID, "", region === selectedRegion() ? {} : { region }));
  }

  const open = (file?: File) => file && task.start(async () => change({ source: await textOf(file) }));
  // Run appears to the left of Plan, so a double click on Plan runs nothing.
  const tools = (
    <>
      {planned && (
        <Needs right="register-job" namespace={planned.job.Namespace}>
          <button
            type="button"
            class="primary"
            data-action="Run"
            disabled={task.busy}
            onClick={() => task.start(() => run(planned))}
          >
            Run
          </button>
        </Needs>
      )}
      <button
        type="button"
        class={planned ? "" : "primary"}
        data-action="Plan"
        aria-busy={task.busy}
        disabled={Boolean(lacks("plan-job", namespace))}
        onClick={() => task.start(plan)}
      >
        Plan
      </button>
    </>
  );
  return (
    <div class="editor">
      <div class="stack">
        <div class="toolbar">
          <label class="button">
            Open a file…
            <input type="file" class="unseen" onChange={(event) => open(event.currentTarget.files?.[0])} />
          </label>
          {edited && (
            <button type="button" onClick={() => save(null)}>
              Discard draft
            </button>
          )}
          {edited && (
            <span class="muted">
              {isStored ? "This tab keeps your draft." : "This draft is too large to survive a reload."}
            </span>
          )}
        </div>
        <CodeEditor text={draft.source} errors={task.error} onChange={(source) => change({ source })} />
        <details>
          <summary>Variables{draft.variables && " (set)"}</summary>
          <textarea
            aria-label="Variables"
            rows={4}
            placeholder={'name = "value"'}
            spellcheck={false}
            value={draft.variables}
            onInput={(event) => change({ variables: event.currentTarget.value })}
          />
        </details>
      </div>
      <Panel title="What would change" tools={tools}>
        <Problem>{task.error && <code>{task.error}</code>}</Problem>
        {planned ? (
          <>
            <p>
              This {planned.plan.JobModifyIndex ? "updates" : "creates"} <b>{planned.job.ID}</b> in the namespace{" "}
              {planned.job.Namespace} of the region {planned.regions[0]}.
              {planned.regions.length > 1 && ` It also runs in ${planned.regions.slice(1).join(", ")}.`}
            </p>
            <PlanResult plan={planned.plan} />
            <Code>
              {drover(
                "job run",
                {
                  namespace: planned.job.Namespace,
                  "check-index": planned.plan.JobModifyIndex,
                  "var-file": draft.variables && "job.vars",
                },
                "job.nomad.hcl",
              )}
            </Code>
          </>
        ) : (
          <Needs right="plan-job" namespace={namespace}>
            <p class="muted">
              A plan shows the difference, what restarts and what does not fit. Nothing changes until you run it.
            </p>
          </Needs>
        )}
      </Panel>
    </div>
  );
}
