// The building blocks of pages.
import { type ComponentChildren, Fragment } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { lacks, session } from "@/api/session";
import type { Loading } from "@/api/views";
import { capitalized } from "@/lib/format";

interface Parent {
  children?: ComponentChildren;
}

export function Header({ title, subtitle, children }: Parent & { title: string; subtitle?: ComponentChildren }) {
  useLayoutEffect(() => {
    document.title = `${title} · Drover`;
    return () => {
      document.title = "Drover";
    };
  }, [title]);
  return (
    <div class="page-header">
      <div>
        <h1>{title}</h1>
        {subtitle && <div class="subtitle">{subtitle}</div>}
      </div>
      <div class="buttons">{children}</div>
    </div>
  );
}

export const Panel = ({ title, tools, children }: Parent & { title: string; tools?: ComponentChildren }) => (
  <section class="panel">
    <div class="panel-header">
      <h2>{title}</h2>
      <div class="buttons">{tools}</div>
    </div>
    {children}
  </section>
);

export const Tabs = ({ tabs, current, href }: { tabs: string[]; current: string; href(tab: string): string }) => (
  <nav class="tabs" aria-label="Tabs">
    {tabs.map((tab) => (
      <a
        key={tab}
        href={href(tab)}
        aria-current={tab === current ? "page" : undefined}
        data-key={tab === "logs" ? "l" : undefined}
      >
        {capitalized(tab.replace("-", " ")) || "Status"}
      </a>
    ))}
  </nav>
);

/** Leaves out empty values. */
export const Facts = ({ of }: { of: Record<string, ComponentChildren> | null }) => (
  <dl class="facts">
    {Object.entries(of ?? {})
      .filter(([, value]) => value)
      .map(([name, value]) => (
        <Fragment key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </Fragment>
      ))}
  </dl>
);

/** A table for a few rows, without its empty columns. `Table` is for lists of any length. */
export function Grid({ head, rows }: { head: string[]; rows: ComponentChildren[][] }) {
  const columns = [...head.keys()].filter((i) => rows.some((cells) => cells[i]));
  return (
    <div class="grid" tabIndex={0}>
      <table>
        <thead>
          <tr>{columns.map((i) => (head[i] ? <th key={i}>{head[i]}</th> : <td key={i} />))}</tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>
              {columns.map((i) => (
                <td key={i}>{cells[i] || ""}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export const Code = ({ children }: Parent) => (
  <pre class="code" tabIndex={0}>
    {children}
  </pre>
);

export const Problem = ({ children }: Parent) =>
  children ? (
    <p class="notice bad" role="alert">
      {children}
    </p>
  ) : null;

export function Needs({ right, namespace, children }: Parent & { right: string; namespace?: string }) {
  const missing = lacks(right, namespace);
  return missing ? <p class="notice">This needs {missing}.</p> : children;
}

/** Shows nothing of the data before all of it has arrived. */
export function Loaded<T>({ state, children }: { state: Loading<T>; children(data: T): ComponentChildren }) {
  const { data, error } = state;
  if (data === undefined && !error)
    return (
      <p class="loading" aria-busy="true">
        Loading…
      </p>
    );
  // The page's banner reports an outage that affects everything.
  const showsError = error && (data === undefined || !session.value.error);
  return (
    <>
      {showsError && (
        <p class="notice" role="status">
          {capitalized(error.message)}
        </p>
      )}
      {data !== undefined && children(data)}
    </>
  );
}
