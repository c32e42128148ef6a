// The run's data, and the queries that the chart and the panels need. Times are in microseconds.

type NoteRow = [id: number, at: number, kind: string, machine: number, receiver: number,
  length: number, text: string, causes: number[], table?: string, subject?: string, job?: string];

interface RunHeader {
  name: string;
  seed: string;
  end: number;
  machines: string[];
  folded: { interval: number; cells: [machine: number, kind: string, slot: number, count: number][] };
}

interface Note {
  id: number;
  at: number;
  kind: string;
  lane: number;
  /** The lane that a message goes to. */
  receiver: number | undefined;
  length: number;
  actor: string;
  text: string;
  causes: number[];
  /** The table of the object whose state the note sets, or an empty string. */
  table: string;
  /** The object's state before this note, and the time of its next change. */
  before: string;
  until: number;
}

/** What the user has chosen. */
interface View {
  from: number;
  to: number;
  cursor: number;
  selected: Note | undefined;
  /** The notes that pass the filters, and those that led to the selected one. */
  shown: Note[];
  chain: Note[];
  filter: string;
}

function seconds(time: number): string {
  return `${(time / 1e6).toFixed(3)}s`;
}

class Run {
  /** Lane 0 holds the clients and the faults of the whole cluster. Machines and jobs follow. */
  readonly lanes: string[];
  readonly notes: Note[];
  readonly violation: Note | undefined;
  readonly byId = new Map<number, Note>();
  private readonly laneNumbers = new Map<string, number>();

  constructor(readonly header: RunHeader, rows: NoteRow[]) {
    this.lanes = ["cluster", ...header.machines];
    this.lanes.forEach((name, lane) => this.laneNumbers.set(name, lane));
    this.notes = rows.sort((a, b) => a[0] - b[0]).map((row) => this.read(row));
    this.violation = this.notes.find((note) => note.kind === "violation");
    const latest = new Map<string, Note>();
    for (const note of this.notes) {
      this.byId.set(note.id, note);
      if (!note.table) continue;
      const previous = latest.get(note.table + note.actor);
      if (previous) [previous.until, note.before] = [note.at, previous.text];
      latest.set(note.table + note.actor, note);
    }
  }

  private read(row: NoteRow): Note {
    const [id, at, kind, machine, to, length, text, causes, table = "", subject, job] = row;
    const names = this.header.machines;
    const sender = names[machine] ?? (kind === "request" ? "client" : "");
    const actor = subject ?? (to < 0 ? sender : `${sender} → ${names[to]}`);
    let lane = machine + 1;
    if (job) lane = this.laneOf(`job ${job.replace(/\/(periodic|dispatch)-.*/, "")}`);
    if (table === "nodes") lane = this.laneOf(actor);
    const receiver = to < 0 ? undefined : to + 1;
    return { id, at, kind, lane, receiver, length, actor, text, causes, table, before: "", until: Infinity };
  }

  private laneOf(name: string): number {
    const lane = this.laneNumbers.get(name) ?? this.lanes.push(name) - 1;
    this.laneNumbers.set(name, lane);
    return lane;
  }

  /** Returns the note and its nearest causes, in the order of time. */
  chainOf(note: Note): Note[] {
    const most = 40;
    const found = new Set([note]);
    for (const one of found) {
      for (const id of one.causes) {
        const cause = this.byId.get(id);
        if (cause && found.size < most) found.add(cause);
      }
    }
    return [...found].sort((a, b) => a.id - b.id);
  }

  stateAt(time: number): Note[] {
    return this.notes.filter((note) => note.table && note.at <= time && time < note.until &&
      note.text !== "removed");
  }
}

function passes(note: Note, filter: string): boolean {
  return !filter || `${note.actor} ${note.text}`.toLowerCase().includes(filter);
}
