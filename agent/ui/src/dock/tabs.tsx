// The things that open in the dock, and the button that opens them.
import type { AllocRow } from "@schema";
import { lacks } from "@/api/session";
import { shortId } from "@/lib/format";
import type { Params } from "@/lib/router";
import { AgentLog } from "./agent_log";
import { type DockTab, openInDock } from "./dock";
import { Files } from "./files";
import { Shell, type ShellTarget } from "./shell";

export const shellTab = (target: ShellTarget): DockTab => ({
  title: `${target.action ?? "Shell"} · ${target.job}`,
  right: "alloc-exec",
  namespace: target.namespace,
  content: <Shell target={target} />,
});

export const allocationShellTab = (row: AllocRow): DockTab =>
  shellTab({ namespace: row.Namespace, job: row.JobID, allocation: row.ID });

export const filesTab = (row: AllocRow, path = ""): DockTab => ({
  title: `Files · ${shortId(row.ID)}`,
  right: "read-fs",
  namespace: row.Namespace,
  content: <Files allocation={row.ID} start={path} />,
});

export const agentLogTab = (name: string, agent: Params): DockTab => ({
  title: `Agent log · ${name}`,
  right: "agent:read",
  content: <AgentLog agent={agent} />,
});

export function DockButton({ tab, label }: { tab: DockTab; label: string }) {
  const missing = lacks(tab.right, tab.namespace);
  return (
    <button
      type="button"
      data-action={tab.title}
      data-key={label === "Shell" ? "s" : undefined}
      aria-disabled={Boolean(missing)}
      title={missing && `This needs ${missing}.`}
      onClick={() => openInDock(tab)}
    >
      {label}
    </button>
  );
}
