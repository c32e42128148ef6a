// Confirms and runs an action for one object, or for several with a result for each.
import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { selectedRegion } from "@/api/settings";
import { Code, Problem } from "@/components/layout";
import { Modal } from "@/components/modal";
import { State } from "@/components/values";
import { messageOf, useTask } from "@/lib/hooks";
import type { Action, Field } from "./action";
import { pending } from "./buttons";

const confirmation = signal("");

function announce(text: string): void {
  confirmation.value = text;
  setTimeout(() => {
    if (confirmation.value === text) confirmation.value = "";
  }, 4000);
}

function close(): void {
  pending.value = undefined;
}

function Input({ field, value, onChange }: { field: Field; value: string; onChange(value: string): void }) {
  const id = `field-${field.name}`;
  const common = {
    id,
    value,
    required: field.required,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  if (field.type === "checkbox") {
    return (
      <label>
        <input type="checkbox" checked={value !== ""} onChange={() => onChange(value ? "" : "true")} /> {field.label}
      </label>
    );
  }
  let control = <input {...common} type="text" autocomplete="off" />;
  if (field.type === "number") control = <input {...common} type="number" min={0} />;
  if (field.type === "textarea") control = <textarea {...common} rows={8} spellcheck={false} />;
  if (field.options)
    control = (
      <select {...common}>
        {field.options.map(([one, text]) => (
          <option key={one} value={one}>
            {text ?? one}
          </option>
        ))}
      </select>
    );
  return (
    <div class="field">
      <label for={id}>{field.label}</label>
      {control}
    </div>
  );
}

function Form({ first, actions, onDone }: { first: Action; actions: Action[]; onDone?(): void }) {
  const [entered, setEntered] = useState(
    new Map(first.fields?.map((one) => [one.name, one.value ?? one.options?.[0]?.[0]])),
  );
  const [errors, setErrors] = useState<string[]>([]); // one for each finished action; empty means success
  const [result, setResult] = useState<ComponentChildren>(null);
  const task = useTask();
  const values = (name: string) => entered.get(name) ?? "";
  const isBulk = actions.length > 1;
  const isFinished = result !== null || errors.length === actions.length;
  const missing = !isBulk && first.missing;
  const title = `${first.label}: ${isBulk ? `${actions.length} marked rows` : first.subject}`;

  async function runOne() {
    const outcome = await first.run(values);
    const shown = first.result?.(outcome);
    if (shown) return setResult(shown);
    close();
    announce(`✓ ${title}`);
  }

  async function runAll() {
    for (const action of actions) {
      const error = action.missing ? `needs ${action.missing}` : await action.run(values).then(() => "", messageOf);
      setErrors((before) => [...before, error]);
    }
  }

  function submit(event: Event) {
    event.preventDefault();
    void task.start(() => (isBulk ? runAll() : runOne()).then(onDone));
  }

  const reachOfEach = actions.map((action, i) => (
    <li key={i}>
      <span>
        <b>{action.subject}</b>: {action.reach(values)}
      </span>
      {i < errors.length && <State is={errors[i] ? "failed" : "success"}>{errors[i] || "done"}</State>}
    </li>
  ));
  return (
    <Modal label={title} onClose={close}>
      <form class="stack" onSubmit={submit}>
        <h2>{title}</h2>
        {result ?? (
          <>
            {first.fields?.map((field) => (
              <Input
                key={field.name}
                field={field}
                value={values(field.name)}
                onChange={(value) => setEntered(new Map(entered).set(field.name, value))}
              />
            ))}
            <p>
              In the region {selectedRegion()}
              {isBulk ? (
                ":"
              ) : (
                <>
                  , this <b>{first.reach(values)}</b>.
                </>
              )}
            </p>
            {isBulk ? <ul class="lines">{reachOfEach}</ul> : first.preview?.(values)}
            <figure>
              <figcaption>On the command line</figcaption>
              <Code>{actions.map((action) => action.command(values)).join("\n")}</Code>
            </figure>
          </>
        )}
        <Problem>{missing ? `This needs ${missing}.` : task.error}</Problem>
        <div class="buttons end">
          <button type="button" autofocus={!first.fields?.length} onClick={close}>
            {isFinished ? "Close" : "Cancel"}
          </button>
          {!isFinished && (
            <button
              type="submit"
              class={first.isDangerous ? "danger" : "primary"}
              disabled={task.busy || Boolean(missing)}
            >
              {first.label === "Edit" ? "Save" : first.label}
            </button>
          )}
        </div>
      </form>
    </Modal>
  );
}

export function ActionDialog() {
  const request = pending.value;
  return (
    <>
      {request?.actions[0] && <Form first={request.actions[0]} {...request} />}
      <div class="toast" role="status">
        {confirmation.value || null}
      </div>
    </>
  );
}
