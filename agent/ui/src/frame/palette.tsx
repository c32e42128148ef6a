// Finds any object, page or action by typing.
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { lacks } from "@/api/session";
import { type Rows, useWindow } from "@/api/views";
import { Modal } from "@/components/modal";
import { useDebounced } from "@/lib/hooks";
import { link, navigate } from "@/lib/router";
import { policyTable, roleTable, tokenTable } from "@/pages/access";
import { allocationTable } from "@/pages/allocations";
import { deploymentTable } from "@/pages/deployments";
import { evaluationTable } from "@/pages/evaluations";
import { jobTable } from "@/pages/jobs";
import { namespaceTable, nodePoolTable } from "@/pages/names";
import { nodeTable } from "@/pages/nodes";
import { serviceTable } from "@/pages/services";
import { variableTable } from "@/pages/variables";
import type { TableSpec } from "@/table/spec";
import { show } from "./keys";
import { SECTIONS } from "./sections";

const PAGES = [
  ...SECTIONS.flat(),
  { title: "Run a job", path: "jobs/run" },
  { title: "Node map", path: "topology" },
  { title: "New variable", path: "variables/new" },
];

function Result({ kind, choose, children }: { kind: string; choose(): void; children: ComponentChildren }) {
  function onClick() {
    show("");
    setTimeout(choose); // after this dialog has given the focus back
  }
  return (
    <button type="button" onClick={onClick}>
      <span>{children}</span> <span class="muted">{kind}</span>
    </button>
  );
}

function Matches<Name extends keyof Rows>({
  spec,
  search,
  parent = "",
}: {
  spec: TableSpec<Name>;
  search: string;
  parent?: string;
}) {
  const { data, isOutdated } = useWindow(spec.view, { namespace: "*", search, limit: 4 });
  if (isOutdated) return <span aria-busy="true" />;
  const noun = spec.noun.replace(/ies$/, "y").replace(/s$/, "");
  return data?.Rows.map((row, i) => (
    <Result
      key={i}
      kind={"Namespace" in row ? `${noun} in ${row.Namespace}` : noun}
      choose={() => navigate(spec.href?.(row) ?? link(parent + spec.view, { open: spec.id(row) }))}
    >
      {spec.columns[0]?.cell(row)}
    </Result>
  ));
}

function Objects({ search }: { search: string }) {
  const isId = /^[0-9a-f-]{4,}$/.test(search);
  return (
    <>
      <Matches spec={jobTable} search={search} />
      {!lacks("node:read") && <Matches spec={nodeTable} search={search} />}
      <Matches spec={allocationTable} search={search} />
      {isId && <Matches spec={deploymentTable} search={search} />}
      {isId && <Matches spec={evaluationTable} search={search} />}
      <Matches spec={serviceTable} search={search} />
      <Matches spec={variableTable} search={search} />
      <Matches spec={namespaceTable} search={search} />
      <Matches spec={nodePoolTable} search={search} />
      <Matches spec={policyTable} search={search} parent="administration/" />
      <Matches spec={roleTable} search={search} parent="administration/" />
      {!lacks("management") && <Matches spec={tokenTable} search={search} parent="administration/" />}
    </>
  );
}

export function Palette() {
  const [text, setText] = useState("");
  const search = useDebounced(text, 120);
  const form = useRef<HTMLFormElement>(null);
  const matches = (title = "") => title.toLowerCase().includes(text.toLowerCase());
  const buttons = document.querySelectorAll<HTMLElement>("main [data-action]:not(.shortcuts *, [aria-disabled=true])");
  const actions = [...new Map([...buttons].map((one) => [one.dataset.action, one]))].filter(([title]) =>
    matches(title),
  );

  function onKeyDown(event: KeyboardEvent) {
    const stops = [...(form.current?.querySelectorAll<HTMLElement>("input, button") ?? [])];
    const current = stops.indexOf(event.target as HTMLElement);
    // The first result is already selected while the input has the focus.
    const next = { ArrowDown: Math.max(current + 1, 2), ArrowUp: current - 1 }[event.key];
    if (event.key.length === 1 || event.key === "Backspace") stops[0]?.focus();
    if (next === undefined) return;
    event.preventDefault();
    stops[next]?.focus();
  }

  function onSubmit(event: Event) {
    event.preventDefault();
    form.current?.querySelector("button")?.click();
  }

  return (
    <Modal label="Find" onClose={() => show("")}>
      <form class="palette" ref={form} onKeyDown={onKeyDown} onSubmit={onSubmit}>
        <input
          aria-label="Find"
          placeholder="A name, an ID, a page or an action"
          maxLength={250}
          onInput={(event) => setText(event.currentTarget.value.trim())}
        />
        <div class="results">
          {PAGES.filter(({ title }) => matches(title)).map(({ title, path }) => (
            <Result key={path} kind="page" choose={() => navigate(link(path))}>
              {title}
            </Result>
          ))}
          {search === text ? search && <Objects search={search} /> : <span aria-busy="true" />}
          {actions.map(([title, button]) => (
            <Result key={title} kind="action" choose={() => button.click()}>
              {title}
            </Result>
          ))}
        </div>
      </form>
      <div class="line">
        <span class="muted">
          <kbd>↑</kbd> <kbd>↓</kbd> choose, and <kbd>Enter</kbd> opens
        </span>
        <button type="button" onClick={() => show("")}>
          Close
        </button>
      </div>
    </Modal>
  );
}
