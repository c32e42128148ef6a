// The buttons that open the dialog of an action.
import { effect, signal } from "@preact/signals";
import { rightsKey } from "@/api/session";
import type { Action } from "./action";

export const pending = signal<{ actions: Action[]; onDone?(): void } | undefined>(undefined);

effect(() => {
  void rightsKey.value;
  pending.value = undefined;
});

/** A button without the right stays focusable, and its dialog names the right. */
export function ActionButton({
  action,
  primary,
  onDone,
}: {
  action: Action | Action[];
  primary?: boolean;
  onDone?(): void;
}) {
  const actions = [action].flat();
  const [first] = actions;
  const missing = actions.every((one) => one.missing) && first?.missing;
  const open = () => {
    pending.value = { actions, onDone };
  };
  return (
    <button
      type="button"
      class={primary ? "primary" : ""}
      data-action={`${first?.label} ${first?.subject}`}
      aria-disabled={Boolean(missing)}
      title={missing ? `This needs ${missing}.` : undefined}
      onClick={open}
    >
      {first?.label}
    </button>
  );
}

export const ActionButtons = ({ actions }: { actions: Action[] }) =>
  actions.map((action) => <ActionButton key={action.label} action={action} />);
