// Describes something that changes the cluster. A dialog shows its reach and its command before it runs.
import type { ComponentChildren } from "preact";
import { shellWord } from "@/lib/format";
import { type Params, param } from "@/lib/router";

export interface Field {
  name: string;
  label: string;
  type?: "number" | "checkbox" | "textarea";
  /** Pairs of a value and its label. */
  options?: string[][];
  value?: string;
  required?: boolean;
}

/** Returns a field's value. An unchecked box is empty. */
export type Values = (name: string) => string;

export interface Action<Result = unknown> {
  label: string;
  subject: string;
  /** The right that the token lacks. */
  missing: string | undefined;
  isDangerous?: boolean;
  /** It makes no sense for several rows at once. */
  isSingle?: boolean;
  fields?: Field[];
  /** Completes "This …", as in "stops 40 allocations". */
  reach(values: Values): string;
  command(values: Values): string;
  preview?(values: Values): ComponentChildren;
  run(values: Values): Promise<Result>;
  /** Keeps the dialog open to show the result, unless that is empty. */
  result?(result: Result): ComponentChildren;
}

/** Returns a command line. Flags that are empty or false are left out. */
export function drover(command: string, flags: Params, ...operands: string[]): string {
  const words = Object.entries<Params[string]>({ region: param("region"), ...flags })
    .filter(([name, value]) => (value || value === 0) && !(name === "namespace" && value === "default"))
    .map(([name, value]) => (value === true ? `-${name}` : `-${name}=${shellWord(String(value))}`));
  if (operands.some((operand) => operand.startsWith("-"))) words.push("--");
  return ["drover", command, ...words, ...operands.map(shellWord)].join(" ");
}
