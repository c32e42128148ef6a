// The actions on objects that have a name and belong to no namespace.
import { get, put, remove, route } from "@/api/http";
import type { Rows, Window } from "@/api/views";
import { type Action, drover } from "./action";

const routeOf = (kind: string, name: string) => route(`${kind.replace(" ", "/")}/${encodeURIComponent(name)}`);

/** The API overwrites an object of the same name, which nobody expects of "Create". */
export async function requireUnusedName(view: keyof Rows, name: string): Promise<void> {
  const { Total } = await get<Window<unknown>>(route(`view/${view}`, { id: name, limit: 0 }));
  if (Total > 0) throw new Error(`The name ${name} is taken. Choose another, or edit the existing one.`);
}

export const saveName = (
  kind: "namespace" | "node pool",
  missing: string | undefined,
  old?: { Name: string; Description: string },
): Action => ({
  label: old ? "Edit" : "Create",
  subject: `${kind} ${old?.Name ?? ""}`,
  missing,
  isSingle: true,
  fields: [
    ...(old ? [] : [{ name: "name", label: "Name", required: true }]),
    { name: "description", label: "Description", value: old?.Description },
  ],
  reach: () => (old ? "changes only the description" : `creates an empty ${kind}`),
  command: (values) =>
    kind === "namespace"
      ? drover("namespace apply", { description: values("description") }, old?.Name ?? values("name"))
      : drover("node pool apply", {}, "pool.hcl"),
  async run(values) {
    if (!old) await requireUnusedName(kind === "namespace" ? "namespaces" : "node-pools", values("name"));
    await put(routeOf(kind, old?.Name ?? values("name")), {
      Name: values("name"),
      ...(old && (await get<object>(routeOf(kind, old.Name)))), // a view does not tell an empty list from none
      Description: values("description"),
    });
  },
});

/** `kind` is the noun of the object's commands, which also names its route. */
export const deleteName = (kind: string, missing: string | undefined, name: string): Action => ({
  label: "Delete",
  subject: name,
  missing,
  isDangerous: true,
  reach: () => `deletes the ${kind}, unless something still uses it`,
  command: () => drover(`${kind} delete`, {}, name),
  run: () => remove(routeOf(kind, name)),
});
