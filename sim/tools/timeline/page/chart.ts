// Draws the lanes on a canvas. Only the visible lanes and times are drawn.

const LANE = 24;
const LABELS = 120;

class Chart {
  private readonly pen: CanvasRenderingContext2D;
  private readonly colors = new Map<string, string>();
  private width = 0;
  private top = 0;

  constructor(private readonly canvas: HTMLCanvasElement, private readonly scroller: HTMLElement,
              private readonly run: Run, private readonly view: View) {
    const pen = canvas.getContext("2d");
    if (!pen) throw new Error("This browser cannot draw on a canvas.");
    this.pen = pen;
  }

  timeAt(x: number): number {
    return this.view.from + ((x - LABELS) / (this.width - LABELS)) * (this.view.to - this.view.from);
  }

  /** Returns the shown note that is nearest to a point, if it is within a few pixels. */
  noteAt(x: number, y: number): Note | undefined {
    let nearest: Note | undefined;
    let least = 6;
    for (const note of this.view.shown) {
      const distance = Math.abs(this.x(note.at) - x);
      if (distance <= least && Math.abs(this.y(note.lane) - y) < LANE / 2) [nearest, least] = [note, distance];
    }
    return nearest;
  }

  draw(): void {
    const height = this.scroller.clientHeight;
    this.width = this.scroller.clientWidth;
    this.top = this.scroller.scrollTop;
    this.canvas.style.height = `${height}px`;
    this.canvas.width = this.width * devicePixelRatio;
    this.canvas.height = height * devicePixelRatio;
    this.pen.scale(devicePixelRatio, devicePixelRatio);
    this.pen.font = "11px system-ui, sans-serif";
    this.pen.textBaseline = "middle";
    this.colors.clear();
    this.run.lanes.forEach((_, lane) => this.box("line", 0.6, 0, this.y(lane) + LANE / 2, this.width, 1));
    this.drawBands();
    this.drawFolded();
    this.drawNotes();
    this.drawChain();
    this.box("text", 1, this.x(this.view.cursor), 0, 1, height);
    if (this.run.violation) this.box("violation", 1, this.x(this.run.violation.at), 0, 2, height);
    this.drawFrame(height);
  }

  private x(time: number): number {
    return LABELS + ((time - this.view.from) / (this.view.to - this.view.from)) * (this.width - LABELS);
  }

  private y(lane: number): number {
    return (lane + 1.5) * LANE - this.top;
  }

  private use(name: string, alpha: number): void {
    const color = this.colors.get(name) ?? getComputedStyle(this.canvas).getPropertyValue(`--${name}`);
    this.colors.set(name, color);
    this.pen.fillStyle = this.pen.strokeStyle = color;
    this.pen.globalAlpha = alpha;
  }

  private box(color: string, alpha: number, x: number, y: number, width: number, height: number): void {
    this.use(color, alpha);
    this.pen.fillRect(x, y, width, height);
  }

  private line(x1: number, y1: number, x2: number, y2: number): void {
    this.pen.beginPath();
    this.pen.moveTo(x1, y1);
    this.pen.lineTo(x2, y2);
    this.pen.stroke();
  }

  /** A band shows a machine's role and term, or how long a fault lasts. */
  private drawBands(): void {
    const roles: Record<string, string> = { leader: "entry", paused: "fault", down: "violation" };
    const labelEnds = new Map<number, number>();
    for (const note of this.run.notes) {
      const isFault = note.kind === "fault";
      if (!isFault && (note.kind !== "machine" || note.text === "up")) continue;
      const end = Math.min(isFault ? note.at + note.length : note.until, this.run.header.end);
      const left = Math.max(this.x(note.at), LABELS);
      const width = Math.min(this.x(end), this.width) - left;
      if (width <= 0) continue;
      const y = this.y(note.lane);
      if (isFault) this.box("fault", 0.7, left, y - LANE / 2 + 1, width, 2);
      if (isFault && note.lane > 0) continue;
      const color = isFault ? "fault" : roles[note.text.replace(/,.*/, "")];
      this.box(color ?? "machine", color ? 0.17 : 0.06, left, y - LANE / 2 + 1, width, LANE - 1);
      const needed = this.pen.measureText(note.text).width + 8;
      if (needed > width || left < (labelEnds.get(note.lane) ?? 0)) continue;
      labelEnds.set(note.lane, left + needed);
      this.use(color ?? "muted", 1);
      this.pen.fillText(note.text, left + 5, y - 3);
    }
  }

  private drawFolded(): void {
    const { interval, cells } = this.run.header.folded;
    const width = this.x(interval) - this.x(0);
    for (const [machine, , slot] of cells) {
      this.box("message", 0.15, this.x(slot * interval), this.y(machine + 1) + LANE / 2 - 2, width, 2);
    }
  }

  private drawNotes(): void {
    const visible = this.view.shown.filter((note) => note.at >= this.view.from && note.at <= this.view.to);
    const hasRoomForMessages = visible.length < 800;
    for (const note of visible) {
      const [x, y] = [this.x(note.at), this.y(note.lane)];
      this.box(note.kind, 0.9, x - 1, y + 2, 2, 8);
      if (note.receiver === undefined || !hasRoomForMessages) continue;
      this.use(note.kind, 0.2);
      this.line(x, y + 6, x, this.y(note.receiver) + 6);
    }
  }

  private drawChain(): void {
    for (const note of this.view.chain) {
      const [x, y] = [this.x(note.at), this.y(note.lane) + 6];
      const isWait = note.kind === "wait";
      this.use(isWait ? "wait" : "text", isWait ? 1 : 0.4);
      this.pen.lineWidth = isWait ? 2 : 1;
      for (const cause of this.view.chain) {
        if (note.causes.includes(cause.id)) this.line(this.x(cause.at), this.y(cause.lane) + 6, x, y);
      }
      this.use(note.kind, 1);
      this.pen.beginPath();
      this.pen.arc(x, y, 4, 0, 2 * Math.PI);
      this.pen.fill();
    }
  }

  private drawFrame(height: number): void {
    this.box("stripe", 1, 0, 0, LABELS, height);
    this.use("text", 1);
    this.run.lanes.forEach((name, lane) => this.pen.fillText(name, 12, this.y(lane), LABELS - 16));
    this.box("stripe", 1, 0, 0, this.width, LANE);
    const least = this.timeAt(LABELS + 80) - this.view.from;
    const power = 10 ** Math.floor(Math.log10(least));
    const step = power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
    for (let tick = Math.max(0, Math.ceil(this.view.from / step)); tick * step < this.view.to; tick++) {
      this.box("muted", 1, this.x(tick * step), LANE - 6, 1, 6);
      this.pen.fillText(`${(tick * step) / 1e6}s`, this.x(tick * step) + 4, LANE / 2);
    }
  }
}
