// The keyboard shortcuts. An element with `data-key` takes that key, first within the focused row.
import { signal } from "@preact/signals";

export const overlay = signal<"" | "palette" | "help">("");

export function show(name: typeof overlay.value): void {
  overlay.value = name;
}

function moveFocus(step: number): void {
  const links = [...document.querySelectorAll<HTMLElement>("main [data-row]")];
  const current = links.findIndex((one) => one.closest("tr, li")?.contains(document.activeElement));
  const next = links[current < 0 ? 0 : current + step];
  next?.focus({ preventScroll: true });
  next?.scrollIntoView({ block: "nearest" });
}

function press(key: string): boolean {
  const selector = `[data-key="${CSS.escape(key)}"]`;
  const target =
    document.activeElement?.closest("tr")?.querySelector<HTMLElement>(selector) ??
    document.querySelector<HTMLElement>(`main ${selector}:not(tr *)`);
  if (key === "/") target?.focus();
  else target?.click();
  return target !== null;
}

/** Returns true if the key was a shortcut. */
function handle({ key, ctrlKey, metaKey, altKey, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement) || target.closest("dialog, .terminal-box")) return false;
  const hasModifier = ctrlKey || metaKey || altKey;
  const isTyping = target.isContentEditable || target.matches("input:not([type=checkbox]), textarea, select");
  if (key === "k" && (ctrlKey || metaKey)) show("palette");
  else if (target.dataset.key === "/" && ["Enter", "ArrowDown"].includes(key)) moveFocus(1);
  else if (hasModifier || isTyping) return false;
  else if (key === ":") show("palette");
  else if (key === "?") show("help");
  else if (key === "j" || key === "k") moveFocus(key === "j" ? 1 : -1);
  else return press(key);
  return true;
}

export function startKeys(): void {
  addEventListener("keydown", (event) => handle(event) && event.preventDefault());
}
