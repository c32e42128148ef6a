// Chooses the columns of a table, and draws their headings.
import { isPhone } from "@/lib/media";
import { setParams } from "@/lib/router";
import type { Column } from "./spec";

const FLEXIBLE_WIDTH_MIN = 260;

/** Drops minor columns from the right until the rest fits. */
export function fittingColumns<Row>(all: Column<Row>[], width: number): Column<Row>[] {
  let excess = all.reduce((total, one) => total + (one.width ?? FLEXIBLE_WIDTH_MIN), -width);
  const fits = (column: Column<Row>) => {
    if (column === all[0] || column.phone || (excess <= 0 && !isPhone.value)) return true;
    excess -= column.width ?? FLEXIBLE_WIDTH_MIN;
    return false;
  };
  return all.toReversed().filter(fits).reverse();
}

export function Heading<Row>({ column, order }: { column: Column<Row>; order: string }) {
  const isAscending = order === column.order;
  const otherwise = order === `-${column.order}` ? "descending" : undefined;
  const toggle = () => setParams({ order: isAscending ? `-${column.order}` : column.order });
  return (
    <th
      style={{ "--width": column.width ? `${column.width}px` : "auto" }}
      aria-sort={isAscending ? "ascending" : otherwise}
    >
      {column.order ? (
        <button type="button" onClick={toggle}>
          {column.title}
        </button>
      ) : (
        column.title
      )}
    </th>
  );
}
