// The line above a table: its filters, or the actions for the marked rows.
import type { Action } from "@/actions/action";
import { ActionButton } from "@/actions/buttons";
import { SearchInput } from "@/components/inputs";
import { State } from "@/components/values";
import { number } from "@/lib/format";
import { param, setParams } from "@/lib/router";

export function Filters({ noun, counts = {} }: { noun: string; counts?: Record<string, number> }) {
  const selected = param("state");
  return (
    <>
      <SearchInput label={`Filter ${noun}`} />
      {[...new Set([...Object.keys(counts), selected])].filter(Boolean).map((state) => (
        <button
          key={state}
          type="button"
          class="chip"
          aria-pressed={state === selected}
          onClick={() => setParams({ state: state !== selected && state })}
        >
          <State is={state} /> {counts[state] && number(counts[state])}
        </button>
      ))}
    </>
  );
}

/** `marked` holds the actions of each marked row. */
export function BulkActions({ marked, onClear }: { marked: Action[][]; onClear(): void }) {
  const all = marked.flat().filter((action) => !action.isSingle);
  return (
    <>
      <b>{marked.length} marked</b>
      {[...new Set(all.map((action) => action.label))].map((label) => (
        <ActionButton key={label} action={all.filter((action) => action.label === label)} onDone={onClear} />
      ))}
      <button type="button" onClick={onClear}>
        Unmark
      </button>
    </>
  );
}
