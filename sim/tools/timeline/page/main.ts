// Connects the pointer, the keyboard and the filters to the chart and the panels.

class Page {
  private readonly view: View =
    { from: 0, to: 1, cursor: 0, selected: undefined, shown: [], chain: [], filter: "" };
  private readonly hiddenKinds = new Set(["message", "log"]);
  private readonly canvas = element("chart") as HTMLCanvasElement;
  private readonly search = element("search") as HTMLInputElement;
  private readonly chart: Chart;

  constructor(private readonly run: Run) {
    this.chart = new Chart(this.canvas, element("lanes"), run, this.view);
  }

  open(): void {
    fillHeader(this.run);
    element("extent").style.height = `${(this.run.lanes.length + 1) * LANE + 1}px`;
    this.addFilters();
    this.addPointer();
    this.addCommands();
    element("lanes").onscroll = window.onresize = () => this.chart.draw();
    matchMedia("(prefers-color-scheme: dark)").onchange = () => this.chart.draw();
    this.view.cursor = this.run.header.end;
    this.show(0, this.run.header.end);
    this.filter();
    this.jumpToViolation();
  }

  private update(): void {
    this.chart.draw();
    fillPanels(this.run, this.view, (note) => this.select(note));
  }

  private filter(): void {
    this.view.filter = this.search.value.toLowerCase();
    this.view.shown = this.run.notes.filter((note) =>
      !this.hiddenKinds.has(note.kind) && passes(note, this.view.filter));
    this.update();
  }

  private show(from: number, to: number): void {
    const margin = Math.max((to - from) / 30, 1000);
    [this.view.from, this.view.to] = [from - margin, to + margin];
    this.chart.draw();
  }

  private zoom(factor: number, center = this.view.cursor): void {
    const span = (this.view.to - this.view.from) * factor;
    if (factor < 1 ? span < 100 : span > 4 * this.run.header.end) return;
    this.view.from = center + (this.view.from - center) * factor;
    this.view.to = this.view.from + span;
    this.chart.draw();
  }

  private pan(by: number): void {
    this.view.from += by;
    this.view.to += by;
    this.chart.draw();
  }

  private select(note: Note | undefined, cursor = note?.at): void {
    if (cursor === undefined) return;
    Object.assign(this.view, { selected: note, cursor, chain: note ? this.run.chainOf(note) : [] });
    const { from, to } = this.view;
    if (cursor < from || cursor > to) this.pan(cursor - (from + to) / 2);
    this.update();
  }

  private jumpToViolation(): void {
    if (!this.run.violation) return;
    this.select(this.run.violation);
    const end = this.run.violation.at;
    this.show(Math.min(this.view.chain[0]?.at ?? 0, end - 1e6), end);
  }

  private addFilters(): void {
    this.search.oninput = () => this.filter();
    for (const kind of ["fault", "wait", "machine", "state", "task", "entry", "request", "message", "log"]) {
      const box = make("input");
      box.type = "checkbox";
      box.checked = !this.hiddenKinds.has(kind);
      box.onchange = () => {
        if (!this.hiddenKinds.delete(kind)) this.hiddenKinds.add(kind);
        this.filter();
      };
      element("kinds").append(make("label", box, kindLabel(kind)));
    }
  }

  private addPointer(): void {
    let dragged = 0;
    this.canvas.onpointerdown = () => { dragged = 0; };
    this.canvas.onpointermove = (event) => {
      const note = this.chart.noteAt(event.offsetX, event.offsetY);
      this.canvas.title = note ? `${seconds(note.at)} ${note.actor} ${note.text}` : "";
      if (event.buttons !== 1) return;
      dragged += Math.abs(event.movementX);
      this.pan(this.chart.timeAt(0) - this.chart.timeAt(event.movementX));
    };
    this.canvas.onclick = (event) => {
      const note = this.chart.noteAt(event.offsetX, event.offsetY);
      if (dragged < 4) this.select(note, note?.at ?? Math.max(0, this.chart.timeAt(event.offsetX)));
    };
    this.canvas.onwheel = (event) => {
      if (!event.ctrlKey) return;
      event.preventDefault();
      this.zoom(event.deltaY > 0 ? 1.3 : 1 / 1.3, this.chart.timeAt(event.offsetX));
    };
  }

  private addCommands(): void {
    const move = (by: number) => this.select(this.view.shown[cursorPosition(this.view) + by]);
    const commands: [key: string, button: string, act: () => void][] = [
      ["v", "jump", () => this.jumpToViolation()],
      ["0", "fit", () => this.show(0, this.run.header.end)],
      ["+", "in", () => this.zoom(1 / 2)],
      ["-", "out", () => this.zoom(2)],
      ["/", "", () => this.search.focus()],
      ["ArrowLeft", "", () => move(-1)],
      ["ArrowRight", "", () => move(1)],
    ];
    for (const [, button, act] of commands) {
      if (button) element(button).onclick = act;
    }
    document.onkeydown = (event) => {
      const command = commands.find(([key]) => key === event.key);
      if (!command || event.target === this.search || event.ctrlKey || event.metaKey || event.altKey) return;
      event.preventDefault();
      command[2]();
    };
  }
}

new Page(new Run(...(JSON.parse(element("run").textContent ?? "") as [RunHeader, NoteRow[]]))).open();
