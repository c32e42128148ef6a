// Merges the logs of several tasks by arrival. The nodes search the older lines, and the browser the new ones.
import { signal } from "@preact/signals";
import type { LogLine, LogMatches } from "@schema";
import { type ApiError, get, route } from "@/api/http";
import { subscribe } from "@/api/subscriptions";
import { messageOf } from "@/lib/hooks";
import { withQuery } from "@/lib/router";
import { Tail, type TailLine } from "./tail";

const FOLLOWED_LINES_MAX = 1000;
const PAUSED_LINES_MAX = 5000;
const TAIL_BYTES = 48_000; // of all sources together
const REDRAW_DELAY = 100;
const RETRY_DELAY = 3000;

export interface Source {
  allocation: string;
  task: string;
  type: string;
  /** A change restarts the subscription, because a node has no log before the task starts. */
  state: string;
}

export interface Line extends TailLine {
  key: string;
  source: Source;
}

export interface Search {
  text: string;
  isRegex: boolean;
  context: number;
}

interface Stream {
  source: Source;
  tail: Tail;
  /** Where the next search continues. It is empty at the start of the log, and undefined before a search. */
  before?: string;
  stop(): void;
}

const keyOf = ({ allocation, task, type }: Source) => `${allocation}/${task}/${type}`;
const lineOf = (source: Source, line: LogLine): Line => ({
  ...line,
  source,
  key: `${keyOf(source)}:${line.File}:${line.Offset}`,
});
const isAfter = (a: LogLine, b?: LogLine) => !b || a.File > b.File || (a.File === b.File && a.Offset > b.Offset);

/** Returns undefined without a search, and for an expression that only the node understands. */
function patternOf({ text, isRegex }: Search): RegExp | undefined {
  if (!text) return undefined;
  if (!isRegex) return new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "gi");
  try {
    return text.startsWith("(?i)") ? new RegExp(text.slice(4), "gi") : new RegExp(text, "g");
  } catch {
    return undefined;
  }
}

export class LogBuffer {
  readonly shown = signal<Line[]>([]);
  readonly isFollowing = signal(true);
  readonly searches = signal(0); // in progress
  readonly error = signal("");
  readonly pattern: RegExp | undefined;
  private readonly streams = new Map<string, Stream>();
  private readonly live = new Map<string, Line>();
  private redraw = 0;

  constructor(private readonly search: Search) {
    this.pattern = patternOf(search);
  }

  setSources(sources: Source[]): void {
    const wanted = new Map(sources.map((source) => [keyOf(source), source]));
    for (const [key, stream] of this.streams) {
      if (wanted.has(key)) continue;
      stream.stop();
      this.streams.delete(key);
    }
    for (const [key, source] of wanted) {
      const old = this.streams.get(key);
      if (old?.source.state === source.state) continue;
      old?.stop();
      const stream = { source, tail: old?.tail ?? new Tail(), before: old?.before, stop() {} };
      this.streams.set(key, stream);
      void this.start(stream, Math.max(Math.floor(TAIL_BYTES / sources.length), 2000));
    }
  }

  get hasOlder(): boolean {
    return [...this.streams.values()].some((stream) => this.cursorOf(stream) !== "");
  }

  pause(): void {
    this.isFollowing.value = false;
  }

  follow(): void {
    if (this.shown.value[0] !== this.live.values().next().value)
      for (const stream of this.streams.values()) stream.before = undefined;
    this.isFollowing.value = true;
    this.shown.value = [...this.live.values()];
  }

  async loadOlder(): Promise<void> {
    if (this.searches.value > 0) return;
    this.pause();
    const found = await Promise.all(
      [...this.streams.values()].map((stream) => this.fetch(stream, this.cursorOf(stream))),
    );
    const unique = new Map([...found.flat(), ...this.shown.value].map((line) => [line.key, line]));
    this.shown.value = [...unique.values()].slice(0, PAUSED_LINES_MAX);
  }

  private cursorOf(stream: Stream): string | undefined {
    if (stream.before !== undefined) return stream.before;
    const key = keyOf(stream.source);
    const oldest = this.shown.value.find((line) => line.key.startsWith(key));
    if (!oldest) return this.search.text || this.live.size >= FOLLOWED_LINES_MAX ? undefined : "";
    return oldest.File + oldest.Offset === 0 ? "" : `${oldest.File}:${oldest.Offset}`;
  }

  private async fetch(stream: Stream, before: string | undefined): Promise<Line[]> {
    if (before === "") return [];
    const { allocation, task, type } = stream.source;
    const { text, isRegex, context } = this.search;
    const limit = Math.max(Math.floor(500 / this.streams.size / (1 + context)), 10);
    this.searches.value++;
    try {
      const found = await get<LogMatches>(
        route(`client/fs/search/${allocation}`, {
          task,
          type,
          [isRegex ? "regex" : "text"]: text,
          context,
          before,
          limit,
        }),
      );
      stream.before = found.Before;
      return found.Lines.map((line) => lineOf(stream.source, line));
    } catch (error) {
      this.error.value = messageOf(error);
      return [];
    } finally {
      this.searches.value--;
    }
  }

  private async start(stream: Stream, offset: number): Promise<void> {
    const { source } = stream;
    const isCurrent = () => this.streams.get(keyOf(source)) === stream;
    const found = this.search.text ? await this.fetch(stream, undefined) : [];
    if (!isCurrent()) return;
    this.append(found);
    const isShown = (line: LogLine) =>
      !this.search.text || (this.pattern && isAfter(line, found.at(-1)) && line.Text.search(this.pattern) >= 0);
    const onError = (error: ApiError) => {
      if (error.status !== 0 && error.status !== 404) this.error.value = `${source.task}: ${error.message}`;
      stream.stop();
      if (error.isTemporary || source.state === "pending") setTimeout(() => isCurrent() && watch(), RETRY_DELAY);
    };
    const watch = () => {
      stream.stop = subscribe(
        withQuery(`/v1/client/fs/logs/${source.allocation}`, { task: source.task, type: source.type, offset }),
        {
          onError,
          onFrame: (frame) => {
            if (this.error.value.startsWith(`${source.task}: `)) this.error.value = "";
            this.append(
              stream.tail
                .add(frame)
                .filter(isShown)
                .map((line) => lineOf(source, line)),
            );
          },
        },
      );
    };
    watch();
  }

  private append(lines: Line[]): void {
    for (const line of lines) this.live.set(line.key, line);
    for (const [key, { source }] of this.live) {
      if (this.live.size <= FOLLOWED_LINES_MAX) break;
      this.live.delete(key);
      const stream = this.streams.get(keyOf(source));
      if (stream && this.isFollowing.value) stream.before = undefined;
    }
    this.redraw ||= window.setTimeout(() => {
      this.redraw = 0;
      if (this.isFollowing.value) this.shown.value = [...this.live.values()];
    }, REDRAW_DELAY);
  }
}
