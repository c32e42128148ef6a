// Fills the three panels below the chart. The run's text enters the page only as text nodes.

function element(id: string): HTMLElement {
  const found = document.getElementById(id);
  if (!found) throw new Error(`The page has no element ${id}.`);
  return found;
}

function make<Tag extends keyof HTMLElementTagNameMap>(
    tag: Tag, ...children: (Node | string)[]): HTMLElementTagNameMap[Tag] {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

function kindLabel(kind: string): HTMLElement {
  const label = make("span", kind);
  label.style.color = `var(--${kind})`;
  return label;
}

function fillList(id: string, notes: Note[], current: Note | undefined, select: (note: Note) => void): void {
  const list = element(id);
  list.replaceChildren(...notes.map((note) => {
    const was = note.before.replace(/[,: ].*/, "");
    const text = note.text.replace(/\n[^]*/, "") + (note.text.startsWith(was) ? "" : ` (was ${was})`);
    const button = make("button", make("time", seconds(note.at)), kindLabel(note.kind),
      make("span", make("b", note.actor), " ", text));
    button.onclick = () => select(note);
    const item = make("li", button);
    item.className = note === current ? `${note.kind} selected` : note.kind;
    return item;
  }));
  list.scrollTop = (list.querySelector<HTMLElement>(".selected")?.offsetTop ?? 0) - list.clientHeight / 2;
}

/** Returns the position of the selected note, or else of the last note up to the cursor. */
function cursorPosition(view: View): number {
  const { selected, cursor, shown } = view;
  const next = shown.findIndex((note) => (selected ? note.id > selected.id : note.at > cursor));
  return (next < 0 ? shown.length : next) - 1;
}

function fillState(run: Run, view: View): void {
  const most = 200;
  const state = run.stateAt(view.cursor).filter((note) => passes(note, view.filter) &&
    note.text !== "up" && (note.table !== "evaluations" || /^(pending|blocked)/.test(note.text)));
  const order = new Intl.Collator("en", { numeric: true });
  element("state-title").textContent = `State at ${seconds(view.cursor)}`;
  const tables = ["servers", "agents", "jobs", "allocations", "claims", "deployments", "evaluations", "nodes",
    "variables"];
  element("state").replaceChildren(...tables.flatMap((table) => {
    const notes = state.filter((note) => note.table === table).sort((a, b) => order.compare(a.actor, b.actor));
    const lines = notes.slice(0, most).map((note) => make("p", make("b", note.actor), " ", note.text));
    if (notes.length > most) lines.push(make("p", `Filter to see the other ${notes.length - most}.`));
    return lines.length > 0 ? [make("h3", table), ...lines] : [];
  }));
}

function fillPanels(run: Run, view: View, select: (note: Note) => void): void {
  element("causes-title").textContent = !view.selected ? "Select an event to see its causes"
    : `What led to ${view.selected === run.violation ? "the violation" : "this event"}`;
  fillList("causes", view.chain, view.selected, select);
  const position = cursorPosition(view);
  fillList("events", view.shown.slice(Math.max(0, position - 100), position + 100), view.shown[position], select);
  fillState(run, view);
}

function fillHeader(run: Run): void {
  const { name, seed, end, folded } = run.header;
  document.title = seed ? `${name}, seed ${seed}` : name;
  element("title").textContent = name;
  element("summary").textContent = seed ? `seed ${seed}, ${seconds(end)} simulated` : seconds(end);
  element("verdict").textContent =
    run.violation ? `Failed at ${seconds(run.violation.at)}. ${run.violation.text}` : "Every check has passed.";
  element("verdict").classList.toggle("failed", run.violation !== undefined);
  element("jump").hidden = !run.violation;
  const totals = new Map<string, number>();
  for (const [, kind, , count] of folded.cells) totals.set(kind, (totals.get(kind) ?? 0) + count);
  const counts = [...totals].sort((a, b) => b[1] - a[1]).map(([kind, count]) => `${count} ${kind}`);
  element("folded").textContent = `Folded into the grey strips: ${counts.join(", ") || "nothing"}.` +
    (totals.has("state") ? " The earliest state is incomplete; use sim state for it." : "") +
    " Drag to pan, and hold Ctrl to zoom with the wheel.";
}
