// Shows a task's output with its terminal colours, and marks the matches of a search. All of it stays text.
import Anser from "anser";
import type { ComponentChildren } from "preact";

function marked(text: string, pattern?: RegExp): ComponentChildren {
  if (!pattern) return text;
  const parts: ComponentChildren[] = [];
  let end = 0;
  for (const { 0: match, index } of text.matchAll(pattern)) {
    if (!match) continue;
    parts.push(text.slice(end, index), <mark>{match}</mark>);
    end = index + match.length;
  }
  return [...parts, text.slice(end)];
}

export function ColoredText({ text, pattern }: { text: string; pattern?: RegExp }) {
  if (!text.includes("\x1b")) return marked(text, pattern);
  return Anser.ansiToJson(text, { use_classes: true, remove_empty: true }).map((part, i) => (
    <span
      key={i}
      class={`${part.fg?.replace("bright-", "") ?? ""} ${part.decorations.includes("bold") ? "ansi-bold" : ""}`}
    >
      {marked(part.content, pattern)}
    </span>
  ));
}
