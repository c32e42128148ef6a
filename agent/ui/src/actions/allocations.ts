// The actions on allocations and their tasks.
import type { AllocRow } from "@schema";
import { put, route } from "@/api/http";
import { lacks } from "@/api/session";
import { counted, shortId } from "@/lib/format";
import { type Action, drover } from "./action";

const about = (row: AllocRow, label: string, task = "") => ({
  label,
  subject: task || `${row.Name} (${shortId(row.ID)})`,
  missing: lacks("alloc-lifecycle", row.Namespace),
});

export const restartTasks = (row: AllocRow, task = ""): Action => ({
  ...about(row, "Restart", task),
  reach: () => `restarts ${counted(task ? 1 : row.Tasks.length, "task")} on ${row.NodeName}`,
  command: () => drover("alloc restart", { namespace: row.Namespace, task }, shortId(row.ID)),
  run: () => put(route(`client/allocation/${row.ID}/restart`), { TaskName: task }),
});

export const signalTask = (row: AllocRow, task: string): Action => ({
  ...about(row, "Signal", task),
  fields: [{ name: "signal", label: "Signal", value: "SIGHUP", required: true }],
  reach: (values) => `sends ${values("signal")} to 1 task on ${row.NodeName}`,
  command: (values) => drover("alloc signal", { namespace: row.Namespace, s: values("signal"), task }, shortId(row.ID)),
  run: (values) => put(route(`client/allocation/${row.ID}/signal`), { Task: task, Signal: values("signal") }),
});

const replace = (row: AllocRow): Action => ({
  ...about(row, "Replace"),
  isDangerous: true,
  reach: () => `stops the allocation on ${row.NodeName}, and lets the scheduler place another`,
  command: () => drover("alloc stop", { namespace: row.Namespace }, shortId(row.ID)),
  run: () => put(route(`allocation/${row.ID}/stop`)),
});

export function allocationActions(row: AllocRow): Action[] {
  if (row.State === "running") return [restartTasks(row), replace(row)];
  return ["pending", "unknown"].includes(row.State) ? [replace(row)] : [];
}
