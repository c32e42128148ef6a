// Keeps rows in their places while the user points at them or has marked some.

export interface ShownRow<Row> {
  key: string;
  row: Row;
  /** The row has left the window, and only holds its place. */
  isGone?: boolean;
}

/** Updates the shown rows in place, and appends new ones while there is room. */
export function steadyRows<Row>(shown: ShownRow<Row>[], latest: ShownRow<Row>[], limit: number): ShownRow<Row>[] {
  const unplaced = new Map(latest.map((one) => [one.key, one]));
  const kept = shown.map((old) => unplaced.get(old.key) ?? { ...old, isGone: true });
  for (const { key } of shown) unplaced.delete(key);
  return [...kept, ...unplaced.values()].slice(0, limit);
}
