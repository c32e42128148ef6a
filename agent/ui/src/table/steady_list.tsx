// A short live list whose lines do not move under the pointer.
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { type ShownRow, steadyRows } from "./steady_rows";

const HELD_LINES_MAX = 60;

export function SteadyList<Row>({ rows, children }: { rows: ShownRow<Row>[]; children(row: Row): ComponentChildren }) {
  const [isPointed, setPointed] = useState(false);
  const shown = useRef(rows);
  shown.current = isPointed ? steadyRows(shown.current, rows, HELD_LINES_MAX) : rows;
  return (
    <ul
      class="lines"
      onPointerMove={(event) => setPointed(event.pointerType === "mouse")}
      onPointerLeave={() => setPointed(false)}
    >
      {shown.current.map(({ key, row, isGone }) => (
        <li key={key} class={isGone ? "gone" : ""}>
          {children(row)}
        </li>
      ))}
    </ul>
  );
}
