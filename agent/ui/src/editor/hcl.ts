// Highlights HCL and JSON. The agent does the parsing.
import { HighlightStyle, StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { tags } from "@lezer/highlight";

const TOKENS: [RegExp, string | null][] = [
  [/^(#|\/\/).*/, "comment"],
  [/^"(\\.|[^"\\])*"?/, "string"],
  [/^(\d[\d.]*|true|false|null)\b/, "number"],
  [/^[\w-]+(?=\s+["{])/, "keyword"],
  [/^[\w.-]+/, null],
];

const language = StreamLanguage.define({
  startState: () => ({ heredoc: "", isInComment: false }),
  languageData: { commentTokens: { line: "#" } },
  token(stream, state) {
    if (state.heredoc) {
      if (stream.string.trim() === state.heredoc) state.heredoc = "";
      stream.skipToEnd();
      return "string";
    }
    if (state.isInComment || stream.match("/*")) {
      state.isInComment = !stream.match(/^.*?\*\//);
      if (state.isInComment) stream.skipToEnd();
      return "comment";
    }
    if (stream.match(/^<<-?\w+$/)) {
      state.heredoc = stream.current().replace(/^<<-?/, "");
      return "string";
    }
    const found = TOKENS.find(([pattern]) => stream.match(pattern));
    if (!found) stream.next();
    return found?.[1] ?? null;
  },
});

const colors = HighlightStyle.define([
  { tag: tags.comment, color: "var(--muted)" },
  { tag: tags.string, color: "var(--accent)" },
  { tag: tags.number, color: "var(--blue)" },
  { tag: tags.keyword, fontWeight: "600" },
]);

export const hcl = [language, syntaxHighlighting(colors)];
