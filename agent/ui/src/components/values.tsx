// Shows single values: states, times, shares and addresses.
import type { ComponentChildren } from "preact";
import { now } from "@/lib/clock";
import { duration, milliseconds, number } from "@/lib/format";
import { isWebUrl } from "@/lib/links";

const TONES = {
  bad: ["failing", "failed", "failure", "lost", "down", "unhealthy", "unavailable"],
  warn: ["waiting", "blocked", "paused", "unknown", "disconnected", "warning"],
  busy: ["updating", "pending", "stopping", "draining", "moving", "initializing"],
  good: ["running", "ready", "passing", "successful", "success", "healthy", "alive"],
};

export const STATE_ORDER = Object.values(TONES).flat();

export const toneOf = (state: string): string =>
  Object.entries(TONES).find(([, states]) => states.includes(state.toLowerCase()))?.[0] ?? "quiet";

/** Each tone has its own shape, so no state depends on colour alone. */
export const State = ({ is, children }: { is: string; children?: ComponentChildren }) => (
  <span class={`state ${toneOf(is)}`}>{children ?? is}</span>
);

export function Time({ at }: { at: number | string | null }) {
  const time = milliseconds(at);
  if (!time) return null;
  const ahead = time - now.value;
  const text = ahead > 0 ? `in ${duration(ahead)}` : `${duration(ahead)} ago`;
  return <time title={new Date(time).toISOString()}>{Math.abs(ahead) < 1500 ? "now" : text}</time>;
}

export function Meter({ value, of, children }: { value: number; of: number; children?: ComponentChildren }) {
  const percent = of > 0 ? Math.min((100 * value) / of, 100) : 0;
  return (
    <span class="meter">
      <span class="bar">
        <span style={{ width: `${percent}%` }} />
      </span>
      <span>{children ?? (value > 0 && `${Math.max(Math.round(percent), 1)}%`)}</span>
    </span>
  );
}

interface Counts {
  Running: number;
  Desired: number;
  /** Servers before release 0.6.0 leave it out. */
  Serving?: number;
}

/** Canaries and replacements can serve beside the desired number. Batch work only runs. */
export function Instances({ of, type }: { of: Counts; type: string }) {
  const count = type.endsWith("batch") ? of.Running : (of.Serving ?? of.Running);
  return (
    <Meter value={count} of={of.Desired}>
      {count > of.Desired
        ? `${number(of.Desired)} + ${number(count - of.Desired)}`
        : `${number(count)} of ${number(of.Desired)}`}
    </Meter>
  );
}

/** `isPartial` says that other groups of the job serve. */
export function Down({ since, isPartial }: { since?: number; isPartial?: boolean }) {
  if (!since) return null;
  const time = milliseconds(since);
  return (
    <State is="down">
      <time title={`since ${new Date(time).toISOString()}`}>
        {isPartial && "a group is "}down for {duration(Math.max(now.value - time, 0))}
      </time>
    </State>
  );
}

/** An address that is neither http nor https stays text. */
export const ExternalLink = ({ url, children }: { url: string; children: ComponentChildren }) =>
  isWebUrl(url) ? (
    <a href={url} target="_blank" rel="noreferrer">
      {children}
    </a>
  ) : (
    <span>
      {children} ({url})
    </span>
  );

export function Address({ host, port }: { host: string; port: number }) {
  const text = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  return port ? <ExternalLink url={`http://${text}`}>{text}</ExternalLink> : host;
}
