// Describes a list for `Table`.
import type { ComponentChildren } from "preact";
import type { Action } from "@/actions/action";
import type { Rows } from "@/api/views";

export interface Column<Row> {
  title: string;
  cell(row: Row): ComponentChildren;
  /** The view's name for sorting by this column. */
  order?: string;
  /** In pixels. Columns without a width share the rest. */
  width?: number;
  /** A phone shows the first column, one column beside it and one below it. */
  phone?: "beside" | "below";
}

export interface TableSpec<Name extends keyof Rows> {
  view: Name;
  noun: string;
  /** The view's default order. */
  order: string;
  id(row: Rows[Name]): string;
  columns: Column<Rows[Name]>[];
  /** The row's page. A row without one opens `detail` beside the list. */
  href?(row: Rows[Name]): string;
  detail?(row: Rows[Name]): ComponentChildren;
  actions?(row: Rows[Name]): Action[];
  /** Buttons that appear when the row has the pointer or the focus. */
  shortcuts?(row: Rows[Name]): ComponentChildren;
  empty: ComponentChildren;
}

export const namespaceColumn: Column<{ Namespace: string }> = {
  title: "Namespace",
  order: "Namespace",
  width: 110,
  cell: (row) => row.Namespace,
};
