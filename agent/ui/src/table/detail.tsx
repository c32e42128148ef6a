// The panel beside a list, for the row that the address names.
import { ActionButtons } from "@/actions/buttons";
import { type Rows, useWindow } from "@/api/views";
import { Loaded } from "@/components/layout";
import { changedLink } from "@/lib/router";
import type { TableSpec } from "./spec";

export function Detail<Name extends keyof Rows>({ spec, id }: { spec: TableSpec<Name>; id: string }) {
  const state = useWindow(spec.view, { namespace: "*", id });
  const row = state.data?.Rows[0];
  return (
    <section class="panel detail" aria-label="Details">
      <div class="panel-header">
        <h2>{row ? spec.columns[0]?.cell(row) : "Details"}</h2>
        <a class="button" href={changedLink({ open: "" })} data-key="Escape">
          Close
        </a>
      </div>
      <Loaded state={state}>
        {() =>
          row ? (
            <>
              {spec.detail?.(row)}
              <div class="buttons">
                <ActionButtons actions={spec.actions?.(row) ?? []} />
              </div>
            </>
          ) : (
            <p class="muted">It does not exist any more, or this token may not read it.</p>
          )
        }
      </Loaded>
    </section>
  );
}
