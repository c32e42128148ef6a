// A list of any length. The servers filter and sort it, and send only the rows near the screen.
import { useRef, useState } from "preact/hooks";
import { namespaces } from "@/api/session";
import type { Rows } from "@/api/views";
import { Loaded } from "@/components/layout";
import { number } from "@/lib/format";
import { useWidth } from "@/lib/hooks";
import { isPhone } from "@/lib/media";
import { changedLink, type Params, param, selectedNamespace } from "@/lib/router";
import { fittingColumns, Heading } from "./columns";
import { Detail } from "./detail";
import { useScrolledWindow } from "./scrolled_window";
import type { TableSpec } from "./spec";
import { type ShownRow, steadyRows } from "./steady_rows";
import { BulkActions, Filters } from "./toolbar";

const HEIGHT_MAX = 16_000_000; // browsers do not lay out taller elements

interface Props<Name extends keyof Rows> {
  spec: TableSpec<Name>;
  scope?: Params;
}

// The key keeps one view's rows from reaching the columns of another.
export const Table = <Name extends keyof Rows>(props: Props<Name>) => <List key={props.spec.view} {...props} />;

function List<Name extends keyof Rows>({ spec, scope }: Props<Name>) {
  type Row = Rows[Name];
  const order = param("order") || spec.order;
  const query = { namespace: selectedNamespace(), ...scope, search: param("search"), state: param("state"), order };
  const rowHeight = isPhone.value ? 52 : 32;
  const { state, limit, scroller, onScroll } = useScrolledWindow(spec.view, query, rowHeight);
  const [marked, setMarked] = useState(new Map<string, Row>());
  const [isPointed, setPointed] = useState(false);
  const [hasCursor, setCursor] = useState(false);
  const last = useRef<{ path?: string; rows: ShownRow<Row>[] }>({ rows: [] });
  const width = useWidth(scroller) || innerWidth - 240;

  const latest = (state.data?.Rows ?? []).map((row) => ({
    key: `${"Namespace" in row ? row.Namespace : ""}/${spec.id(row)}`,
    row,
  }));
  const isHeld = (isPointed || hasCursor || marked.size > 0) && state.data && last.current.path === state.path;
  const rows: ShownRow<Row>[] = isHeld ? steadyRows(last.current.rows, latest, limit) : latest;
  last.current = { path: state.path, rows };
  for (const { key, row } of latest) if (marked.has(key)) marked.set(key, row);

  const showsNamespace = query.namespace === "*" && namespaces().length > 1;
  const columns = fittingColumns(
    spec.columns.filter((one) => showsNamespace || one.order !== "Namespace"),
    width,
  );
  const { Total = 0, Offset = 0, Counts } = state.data ?? {};
  const above = Math.min(Offset, Total) * rowHeight;
  const below = Math.max(Math.min(Total * rowHeight, HEIGHT_MAX) - above - rows.length * rowHeight, 0);

  function toggleMark({ key, row }: ShownRow<Row>) {
    const next = new Map(marked);
    if (!next.delete(key)) next.set(key, row);
    setMarked(next);
  }

  function renderRow(one: ShownRow<Row>, index: number) {
    const id = spec.id(one.row);
    const href = spec.href?.(one.row) ?? changedLink({ open: id });
    return (
      <tr
        key={one.key}
        class={one.isGone ? "gone" : ""}
        aria-rowindex={Offset + index + 2}
        aria-current={param("open") === id}
      >
        {spec.actions && (
          <td class="mark">
            <input
              type="checkbox"
              aria-label={`Mark ${id}`}
              data-key="x"
              checked={marked.has(one.key)}
              onChange={() => toggleMark(one)}
            />
          </td>
        )}
        {columns.map((column, i) => (
          <td key={column.title} class={i === 0 ? "first" : column.phone}>
            {i === 0 ? (
              <a href={href} data-row>
                {column.cell(one.row)}
              </a>
            ) : (
              column.cell(one.row) || ""
            )}
            {i === columns.length - 1 && spec.shortcuts && <span class="shortcuts">{spec.shortcuts(one.row)}</span>}
          </td>
        ))}
      </tr>
    );
  }

  const table = (
    <table aria-label={spec.noun} aria-rowcount={Total + 1} aria-busy={state.isOutdated}>
      <thead>
        <tr>
          {spec.actions && <td class="mark" />}
          {columns.map((column) => (
            <Heading key={column.title} column={column} order={order} />
          ))}
        </tr>
      </thead>
      <tbody
        style={{ "--above": `${above}px`, "--below": `${below}px` }}
        onPointerMove={(event) => setPointed(event.pointerType === "mouse")}
        onPointerLeave={() => setPointed(false)}
        onKeyUp={() => setCursor(true)}
        onFocusOut={(event) => setCursor(hasCursor && event.currentTarget.contains(event.relatedTarget as Node))}
      >
        {rows.map(renderRow)}
      </tbody>
    </table>
  );
  const empty = (
    <div class="empty">{query.search || query.state ? `No ${spec.noun} match the filter.` : spec.empty}</div>
  );
  return (
    <div class="list">
      <div class="table">
        <div class="toolbar">
          {marked.size > 0 ? (
            <BulkActions
              marked={[...marked.values()].map((row) => spec.actions?.(row) ?? [])}
              onClear={() => setMarked(new Map())}
            />
          ) : (
            <Filters noun={spec.noun} counts={Counts} />
          )}
          <span class="total">
            {rows.some((one, i) => one.key !== latest[i]?.key) && "The order is paused · "}
            {Total > 0 && `${number(Total)} in total`}
          </span>
        </div>
        <div class="scroller" ref={scroller} onScroll={onScroll}>
          <Loaded state={state}>{() => (Total + rows.length === 0 ? empty : table)}</Loaded>
        </div>
      </div>
      {spec.detail && param("open") && <Detail key={param("open")} spec={spec} id={param("open")} />}
    </div>
  );
}
