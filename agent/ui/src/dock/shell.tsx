// Chooses the task and the command of a terminal.
import type { AllocRow } from "@schema";
import { useState } from "preact/hooks";
import { drover } from "@/actions/action";
import { route } from "@/api/http";
import { useFetch, type Window } from "@/api/views";
import { Loaded } from "@/components/layout";
import { lazy } from "@/components/lazy";
import { shortId } from "@/lib/format";

const Terminal = lazy(() => import("./terminal"));

export interface ShellTarget {
  namespace: string;
  job: string;
  group?: string;
  allocation?: string;
  task?: string;
  /** The name of one of the task's actions. */
  action?: string;
  /** Nothing runs before the user has pressed the button. */
  waits?: boolean;
}

const wordsOf = (command: string) =>
  Array.from(command.matchAll(/"([^"]*)"|'([^']*)'|\S+/g), (word) => word[1] ?? word[2] ?? word[0]);

function Session({ target, rows }: { target: ShellTarget; rows: AllocRow[] }) {
  const { namespace, job, action } = target;
  const choices = rows.flatMap((row) =>
    row.Tasks.filter((task) => task === (target.task || task)).map((task) => ({ row, task })),
  );
  const [chosen, setChosen] = useState(0);
  const [command, setCommand] = useState("/bin/sh");
  const { row, task } = choices[chosen] ?? {};
  const common = { task, tty: true, ws_handshake: true };
  const path = action
    ? route(`job/${encodeURIComponent(job)}/action`, { ...common, namespace, action, allocID: row?.ID })
    : route(`client/allocation/${row?.ID}/exec`, { ...common, command: JSON.stringify(wordsOf(command)) });
  const [run, setRun] = useState({ count: target.waits ? 0 : 1, path });
  if (!row) return <p class="notice">No allocation is running.</p>;

  function submit(event: Event) {
    event.preventDefault();
    setRun({ count: run.count + 1, path });
  }

  const commandLine = action
    ? drover("job action", { namespace, job, alloc: shortId(row.ID), task }, action)
    : `${drover("alloc exec", { namespace, task }, shortId(row.ID))} ${command}`;
  return (
    <>
      <form class="toolbar" onSubmit={submit}>
        <select aria-label="Task" onChange={(event) => setChosen(event.currentTarget.selectedIndex)}>
          {choices.map((one, i) => (
            <option key={i}>
              {one.task} in {shortId(one.row.ID)} on {one.row.NodeName}
            </option>
          ))}
        </select>
        {!action && (
          <input
            aria-label="Command"
            size={10}
            required
            value={command}
            onInput={(event) => setCommand(event.currentTarget.value)}
          />
        )}
        <button type="submit" class={run.count === 0 || run.path !== path ? "primary" : ""}>
          {action ? `Run ${action}` : "Connect"}
        </button>
        <span class="total">
          <code>{commandLine}</code> · <kbd>Shift Esc</kbd> leaves
        </span>
      </form>
      {run.count > 0 && <Terminal key={run.count} path={run.path} />}
    </>
  );
}

export function Shell({ target }: { target: ShellTarget }) {
  const { namespace, job, group, allocation: search } = target;
  const state = useFetch<Window<AllocRow>>(
    route("view/allocations", { namespace, job, group, search, state: "running" }),
  );
  return <Loaded state={state}>{({ Rows }) => <Session target={target} rows={Rows} />}</Loaded>;
}
