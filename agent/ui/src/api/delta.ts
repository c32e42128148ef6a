// Applies the deltas of /v1/view/socket, which docs/reference/views.md defines.

export type Document = Record<string, unknown>;

export interface Delta {
  Set?: Document;
  Splice?: Record<string, unknown[]>;
}

/** Unchanged rows keep their identity. */
export function applyDelta(before: Document, delta: Delta): Document {
  const after = { ...before, ...delta.Set };
  for (const [name, steps] of Object.entries(delta.Splice ?? {})) {
    const old = before[name] as unknown[];
    after[name] = steps.flatMap((step) => (Array.isArray(step) ? old.slice(step[0], step[0] + step[1]) : [step]));
  }
  return after;
}
