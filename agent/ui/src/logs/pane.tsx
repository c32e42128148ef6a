// Shows the logs of a task, a group or a job in one pane.
import type { AllocRow } from "@schema";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { asApiError, request, route } from "@/api/http";
import { ParamSelect, SearchInput } from "@/components/inputs";
import { Problem } from "@/components/layout";
import { download } from "@/lib/bytes";
import { counted, shortId } from "@/lib/format";
import { useDebounced, useTask } from "@/lib/hooks";
import { param, setParams } from "@/lib/router";
import { type Line, LogBuffer, type Source } from "./buffer";
import { ColoredText } from "./colored_text";

const TASKS_MAX = 50;
const SOURCE_COLORS = ["cyan", "magenta", "blue", "green"];

const colors = new Map<string, string | undefined>();

function colorOf(source: string): string | undefined {
  if (!colors.has(source)) colors.set(source, SOURCE_COLORS[colors.size % SOURCE_COLORS.length]);
  return colors.get(source);
}

async function downloadLogs(name: string, sources: Source[]): Promise<void> {
  const parts: BlobPart[] = [];
  for (const { allocation, task, type } of sources) {
    if (sources.length > 1) parts.push(`\n==> ${allocation} ${task} ${type} <==\n`);
    const response = request(route(`client/fs/logs/${allocation}`, { task, type, plain: true }));
    parts.push(
      await response.then(
        (one) => one.blob(),
        (error) => `${asApiError(error).message}\n`,
      ),
    );
  }
  download(`${name}.log`, parts);
}

function LogRow({ line, pattern }: { line: Line; pattern?: RegExp }) {
  return useMemo(() => {
    const { allocation, task, type } = line.source;
    return (
      <>
        {line.followsGap && (
          <div class="muted">… some lines were missed here; the search and the download have them …</div>
        )}
        <div class={`log-line ${type} ${line.IsContext ? "muted" : ""}`}>
          <span class="source">
            <span class={`ansi-${colorOf(allocation + task)}`}>
              {shortId(allocation)} {task}
            </span>{" "}
            {type.slice(3)}
          </span>
          <span>
            <ColoredText text={line.Text} pattern={pattern} />
          </span>
        </div>
      </>
    );
  }, [line, pattern]);
}

function Lines({ buffer, isSearch }: { buffer: LogBuffer; isSearch: boolean }) {
  const box = useRef<HTMLDivElement>(null);
  const lastTop = useRef(0);
  const lines = buffer.shown.value;
  const isFollowing = buffer.isFollowing.value;
  const isBusy = buffer.searches.value > 0;
  // Older lines are added above, so the first line must keep its place on the screen.
  const anchor = box.current?.querySelector<HTMLElement>(".log-line");
  const anchorTop = (anchor?.offsetTop ?? 0) - (box.current?.scrollTop ?? 0);
  useLayoutEffect(() => {
    if (!box.current) return;
    if (isFollowing) box.current.scrollTop = box.current.scrollHeight;
    else if (anchor) box.current.scrollTop = anchor.offsetTop - anchorTop;
    lastTop.current = box.current.scrollTop;
  }, [lines]);

  function onScroll({ scrollTop, scrollHeight, clientHeight }: HTMLElement) {
    const wentUp = scrollTop < lastTop.current && scrollTop + clientHeight < scrollHeight - 2;
    lastTop.current = scrollTop;
    if (wentUp) buffer.pause();
    if (wentUp && scrollTop === 0 && buffer.hasOlder) void buffer.loadOlder();
  }

  return (
    <div
      class="log"
      role="log"
      aria-label="Log lines"
      aria-live="off"
      aria-busy={isBusy}
      tabIndex={0}
      ref={box}
      onScroll={(event) => onScroll(event.currentTarget)}
    >
      {buffer.hasOlder && (
        <button type="button" disabled={isBusy} onClick={() => buffer.loadOlder()}>
          {isSearch ? "Search older lines" : "Load older lines"}
        </button>
      )}
      {lines.map((line) => (
        <LogRow key={line.key} line={line} pattern={buffer.pattern} />
      ))}
      {lines.length === 0 && !isBusy && (
        <p class="loading">
          {isSearch ? "No line has matched so far." : "There is no output yet, or the node has removed it."}
        </p>
      )}
    </div>
  );
}

/** `allocations` are in the order of their importance. `children` are further filters. */
export function LogPane({
  name,
  allocations,
  children,
}: {
  name: string;
  allocations: AllocRow[];
  children?: ComponentChildren;
}) {
  const text = useDebounced(param("search"), 250);
  const isRegex = param("regex") !== "";
  const context = text ? Number(param("context")) : 0;
  const tasks = allocations
    .flatMap((row) => row.Tasks.map((task) => ({ allocation: row.ID, task, state: row.State })))
    .filter(({ task }) => ["", task].includes(param("task")));
  const types = param("stream") ? [param("stream")] : ["stdout", "stderr"];
  // The first lines arrive in this order, so the most important source ends up at the bottom.
  const sources = tasks
    .slice(0, TASKS_MAX)
    .reverse()
    .flatMap((task) => types.map((type) => ({ ...task, type })));
  const buffer = useMemo(
    () => new LogBuffer({ text, isRegex, context }),
    [text, isRegex, context, param("task"), param("stream")],
  );
  useLayoutEffect(() => () => buffer.setSources([]), [buffer]);
  useLayoutEffect(() => buffer.setSources(sources), [buffer, JSON.stringify(sources)]);
  const saving = useTask();
  const taskNames = [...new Set(allocations.flatMap((row) => row.Tasks))];
  const isFollowing = buffer.isFollowing.value;
  return (
    <div class="logs">
      <div class="toolbar">
        <SearchInput label="Search the logs" />
        <button type="button" class="chip" aria-pressed={isRegex} onClick={() => setParams({ regex: !isRegex })}>
          Regex
        </button>
        {text && (
          <ParamSelect
            name="context"
            label="Context"
            options={[
              ["", "No context"],
              ["2", "± 2 lines"],
              ["10", "± 10 lines"],
            ]}
          />
        )}
        {children}
        {taskNames.length > 1 && (
          <ParamSelect name="task" label="Task" options={[["", "All tasks"], ...taskNames.map((task) => [task])]} />
        )}
        <ParamSelect name="stream" label="Stream" options={[["", "Both streams"], ["stdout"], ["stderr"]]} />
        <span class="total" />
        <button
          type="button"
          class={isFollowing ? "" : "primary"}
          onClick={() => (isFollowing ? buffer.pause() : buffer.follow())}
        >
          {isFollowing ? "Pause" : "Follow"}
        </button>
        <button type="button" disabled={saving.busy} onClick={() => saving.start(() => downloadLogs(name, sources))}>
          {saving.busy ? "Downloading…" : "Download"}
        </button>
      </div>
      <Problem>{buffer.error.value || saving.error}</Problem>
      <Lines buffer={buffer} isSearch={text !== ""} />
      <p class="muted">
        {tasks.length > TASKS_MAX
          ? `Only the ${TASKS_MAX} newest tasks are shown and searched; choose a group, a task or an allocation for the others. `
          : `The pane shows ${counted(tasks.length, "task")}. `}
        Lines carry no time, so sources are merged as their lines arrive.
      </p>
    </div>
  );
}
