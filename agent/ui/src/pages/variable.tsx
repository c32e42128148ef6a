// Shows and edits one variable. Values are hidden until the user asks for them.
import type { Rights, Variable } from "@schema";
import { useState } from "preact/hooks";
import { type Action, drover } from "@/actions/action";
import { ActionButton } from "@/actions/buttons";
import { asApiError, put, remove, route } from "@/api/http";
import { homeNamespace, namespaces } from "@/api/session";
import { useFetch, useSummary, useWindow } from "@/api/views";
import { Header, Loaded } from "@/components/layout";
import { Time } from "@/components/values";
import { counted } from "@/lib/format";
import { useDebounced } from "@/lib/hooks";
import { encodePath, variableLink } from "@/lib/links";
import { link, navigate, param } from "@/lib/router";

interface Item {
  key: string;
  value: string;
  isShown: boolean;
}

interface Target {
  namespace: string;
  path: string;
  /** The modify index that the user has seen, or 0 for a new variable. */
  cas: number;
  rights?: Rights;
}

const BLANK: Item = { key: "", value: "", isShown: true };

const routeOf = ({ namespace, path, cas }: Partial<Target>) =>
  route(`var/${encodePath(path ?? "")}`, { namespace, cas });

const lacksOnPath = (rights: Rights | undefined, capability: string) =>
  !rights || rights.Management || rights.Variable.includes(capability)
    ? undefined
    : `the capability ${capability} for this path`;

// The body of a conflict holds the stored values, which must not appear in a message.
function explainConflict(error: unknown): never {
  if (asApiError(error).status !== 409) throw error;
  throw new Error(
    "Somebody else has written or locked this path, so nothing was changed. Reload to see their version.",
  );
}

const save = (target: Target, items: Item[]): Action => ({
  label: "Save",
  subject: target.path,
  missing: lacksOnPath(target.rights, "write"),
  reach: () => `stores ${counted(items.length, "item")}, and updates the templates that read them`,
  command: () =>
    drover(
      "var put",
      { namespace: target.namespace, "check-index": target.cas },
      target.path,
      ...items.map(({ key }) => `${key}=VALUE`),
    ),
  async run() {
    if (new Set(items.map(({ key }) => key).filter(Boolean)).size < items.length)
      throw new Error("Each item needs a key of its own.");
    await put(routeOf(target), { Items: Object.fromEntries(items.map(({ key, value }) => [key, value])) }).catch(
      explainConflict,
    );
    navigate(variableLink(target.namespace, target.path));
  },
});

const destroy = (target: Target): Action => ({
  label: "Delete",
  subject: target.path,
  missing: lacksOnPath(target.rights, "destroy"),
  isDangerous: true,
  reach: () => "deletes the variable permanently",
  command: () => drover("var purge", { namespace: target.namespace, "check-index": target.cas }, target.path),
  async run() {
    await remove(routeOf(target)).catch(explainConflict);
    navigate(link("variables"));
  },
});

function Items({ target, stored, onSaved }: { target: Target; stored: Item[]; onSaved?(): void }) {
  // An edit remembers the version that it began with, so it cannot overwrite a newer one.
  const [edit, setEdit] = useState<{ cas: number; items: Item[] } | null>(null);
  const { cas, items } = edit ?? { cas: target.cas, items: stored };
  const change = (next: Item[]) => setEdit({ cas, items: next });
  function onDone() {
    setEdit(null);
    onSaved?.();
  }
  return (
    <div class="panel">
      {cas !== target.cas && <p class="notice warn">Somebody has changed this variable. Reset to see their version.</p>}
      {items.map((item, i) => {
        const set = (part: Partial<Item>) => change(items.with(i, { ...item, ...part }));
        return (
          <div key={i} class="item">
            <input
              aria-label="Key"
              placeholder="Key"
              autocomplete="off"
              value={item.key}
              onInput={(event) => set({ key: event.currentTarget.value })}
            />
            {item.isShown ? (
              <textarea
                aria-label="Value"
                placeholder="Value"
                spellcheck={false}
                rows={Math.min(item.value.split("\n").length, 12)}
                value={item.value}
                onInput={(event) => set({ value: event.currentTarget.value })}
              />
            ) : (
              <span class="hidden-value">••••••••</span>
            )}
            <button type="button" onClick={() => set({ isShown: !item.isShown })}>
              {item.isShown ? "Hide" : "Show"}
            </button>
            <button type="button" onClick={() => change(items.toSpliced(i, 1))}>
              Remove
            </button>
          </div>
        );
      })}
      <div class="buttons">
        <button type="button" onClick={() => change([...items, BLANK])}>
          Add an item
        </button>
        {edit && (
          <button type="button" onClick={() => setEdit(null)}>
            Reset
          </button>
        )}
        {edit && target.path && (
          <ActionButton
            primary
            action={save(
              { ...target, cas },
              items.filter(({ key, value }) => key || value),
            )}
            onDone={onDone}
          />
        )}
      </div>
    </div>
  );
}

function StoredVariable({ revision, ...where }: Omit<Target, "cas"> & { revision?: number }) {
  const [saves, setSaves] = useState(0);
  const state = useFetch<Variable>(routeOf(where), { revision: `${revision}/${saves}` });
  const variable = state.data;
  const target = { ...where, cas: variable?.ModifyIndex ?? 0 };
  const subtitle = variable && (
    <>
      <span>namespace {where.namespace}</span>
      <span>
        changed <Time at={variable.ModifyTime} />
      </span>
      {variable.Lock && <b>locked</b>}
    </>
  );
  const items = Object.entries(variable?.Items ?? {}).map(([key, value]) => ({ key, value, isShown: false }));
  return (
    <>
      <Header title={where.path} subtitle={subtitle}>
        {variable && <ActionButton action={destroy(target)} />}
      </Header>
      <Loaded state={state}>
        {() => <Items target={target} stored={items} onSaved={() => setSaves(saves + 1)} />}
      </Loaded>
    </>
  );
}

export function VariablePage({ namespace, path }: { namespace: string; path: string }) {
  const rights = useSummary("rights", { namespace, id: path });
  const listed = useWindow("variables", { namespace, id: path });
  const missing = lacksOnPath(rights.data, "read");
  if (missing) return <Header title={path} subtitle={`This needs ${missing}.`} />;
  if (listed.data?.Total === 0 && rights.data && !lacksOnPath(rights.data, "list")) {
    return (
      <Header
        title={path}
        subtitle={
          <>
            There is no such variable. <a href={link("variables/new", { namespace, path })}>Create it</a>
          </>
        }
      />
    );
  }
  return (
    <Loaded state={rights}>
      {(known) => (
        <Loaded state={listed}>
          {({ Rows }) => (
            <StoredVariable namespace={namespace} path={path} rights={known} revision={Rows[0]?.ModifyIndex} />
          )}
        </Loaded>
      )}
    </Loaded>
  );
}

export function NewVariablePage() {
  const [namespace, setNamespace] = useState(homeNamespace());
  const [path, setPath] = useState(param("path"));
  const settledPath = useDebounced(path, 300);
  const rights = useSummary("rights", { namespace, id: settledPath }).data;
  return (
    <>
      <Header title="New variable" subtitle="A job's tasks may read the path nomad/jobs/JOB without a policy." />
      <div class="columns narrow">
        <label class="field">
          Path
          <input autocomplete="off" value={path} onInput={(event) => setPath(event.currentTarget.value)} />
        </label>
        <label class="field">
          Namespace
          <input list="namespaces" value={namespace} onInput={(event) => setNamespace(event.currentTarget.value)} />
        </label>
        <datalist id="namespaces">
          {namespaces().map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
      </div>
      <Items
        target={{ namespace: namespace || "default", path, cas: 0, rights: settledPath === path ? rights : undefined }}
        stored={[BLANK]}
      />
    </>
  );
}
