// A text editor for job files, which marks the agent's errors at their line and column.
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching } from "@codemirror/language";
import { type Diagnostic, lintGutter, setDiagnostics } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import type { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { useLayoutEffect, useRef } from "preact/hooks";
import { hcl } from "./hcl";

const theme = EditorView.theme({
  "&": { height: "100%" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.55" },
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-gutters, .cm-panels, .cm-tooltip, .cm-button, .cm-textfield": {
    background: "var(--page)",
    color: "var(--muted)",
    borderColor: "var(--line)",
  },
});

function diagnosticsOf(errors: string, state: EditorState): Diagnostic[] {
  return Array.from(errors.matchAll(/input\.hcl:(\d+),(\d+)\S* (.*)/g), ([, row, column, message = ""]) => {
    const line = state.doc.line(Math.min(Number(row) || 1, state.doc.lines));
    const from = Math.min(line.from + Number(column) - 1, line.to);
    return { from, to: state.wordAt(from)?.to ?? line.to, severity: "error", message };
  });
}

export default function CodeEditor({
  text,
  errors,
  onChange,
}: {
  text: string;
  errors: string;
  onChange(text: string): void;
}) {
  const box = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorView>(null);
  const latest = useRef({ text, onChange });
  latest.current = { text, onChange };
  const differs = (state: EditorState) => !state.doc.eq(state.toText(latest.current.text));
  useLayoutEffect(() => {
    const view = new EditorView({
      parent: box.current ?? undefined,
      doc: text,
      extensions: [
        hcl,
        theme,
        lineNumbers(),
        lintGutter(),
        history(),
        bracketMatching(),
        EditorView.lineWrapping,
        keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
        EditorView.contentAttributes.of({ "aria-label": "Job file", tabindex: "0" }),
        EditorView.updateListener.of(
          ({ docChanged, state }) => docChanged && differs(state) && latest.current.onChange(state.doc.toString()),
        ),
      ],
    });
    editor.current = view;
    return () => view.destroy();
  }, []);
  useLayoutEffect(() => {
    const view = editor.current;
    if (view && differs(view.state)) view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
  }, [text]);
  useLayoutEffect(() => {
    const view = editor.current;
    if (!view) return;
    const diagnostics = diagnosticsOf(errors, view.state);
    view.dispatch(
      setDiagnostics(view.state, diagnostics),
      diagnostics[0] ? { selection: { anchor: diagnostics[0].from }, scrollIntoView: true } : {},
    );
  }, [errors]);
  return <div class="code-editor" ref={box} />;
}
