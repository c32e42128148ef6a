// The actions on allocations and their tasks.
import type { AllocRow } from "@schema";
import { put, route } from "@/api/http";
import { lacks } from "@/api/session";
import { capitalized, counted, shortId } from "@/lib/format";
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

interface Stopped {
  Warning?: string;
}

const warningOf = ({ Warning }: Stopped) => Warning && `${capitalized(Warning)}.`;

const replace = (row: AllocRow): Action<Stopped> => ({
  ...about(row, "Replace"),
  isDangerous: true,
  reach: () => `stops the allocation on ${row.NodeName}, and lets the scheduler place another`,
  command: () => drover("alloc stop", { namespace: row.Namespace }, shortId(row.ID)),
  run: () => put<Stopped>(route(`allocation/${row.ID}/stop`)),
  result: warningOf,
});

const forceStop = (row: AllocRow): Action<Stopped> => ({
  ...about(row, "Force stop"),
  isDangerous: true,
  reach: () => `kills the allocation's tasks on ${row.NodeName} at once, and skips their delays and poststop tasks`,
  command: () => drover("alloc stop", { namespace: row.Namespace, force: true }, shortId(row.ID)),
  run: () => put<Stopped>(route(`allocation/${row.ID}/stop`, { force: true })),
  result: warningOf,
});

export function allocationActions(row: AllocRow): Action[] {
  if (row.State === "running") return [restartTasks(row), replace(row), forceStop(row)];
  if (row.State === "stopping") return [forceStop(row)];
  return ["pending", "unknown"].includes(row.State) ? [replace(row), forceStop(row)] : [];
}
