// Turns the frames of a followed log into lines. After a reconnect, frames may repeat or leave a gap.
import type { LogLine } from "@schema";
import type { LogFrame } from "@/api/subscriptions";
import { fromBase64 } from "@/lib/bytes";

const NEWLINE = 10;
const LINE_BYTES_MAX = 8192; // a longer line is shown in parts
const decoder = new TextDecoder();

export interface TailLine extends LogLine {
  followsGap?: boolean;
}

export class Tail {
  private file = -1;
  private end = 0; // the offset of the next byte
  private unfinished: Uint8Array = new Uint8Array();

  /** An unfinished line is returned again, with the same position, when it has grown. */
  add(frame: LogFrame): TailLine[] {
    const file = Number(frame.File.split(".").pop());
    const end = frame.Offset ?? 0;
    let data = fromBase64(frame.Data ?? "");
    const start = end - data.length;
    if (frame.FileEvent) this.file = -1; // the file was truncated
    if (file < this.file || (file === this.file && end <= this.end)) return [];
    const continues = file === this.file && start <= this.end;
    const followsGap = !continues && this.file >= 0 && (start > 0 || file > this.file + 1);
    if (continues) {
      const joined = new Uint8Array(this.unfinished.length + end - this.end);
      joined.set(this.unfinished);
      joined.set(data.subarray(this.end - start), this.unfinished.length);
      data = joined;
    } else if (start > 0) {
      data = data.subarray(data.subarray(0, -1).indexOf(NEWLINE) + 1); // the frame begins within a line
    }
    this.file = file;
    this.end = end;
    return this.split(data).map((line, i) => ({ ...line, followsGap: followsGap && i === 0 }));
  }

  private split(data: Uint8Array): LogLine[] {
    const lines: LogLine[] = [];
    this.unfinished = new Uint8Array();
    for (let at = 0; at < data.length;) {
      let part = data.subarray(at, at + LINE_BYTES_MAX);
      const newline = part.indexOf(NEWLINE);
      if (newline >= 0) part = part.subarray(0, newline + 1);
      else if (part.length < LINE_BYTES_MAX) this.unfinished = part;
      lines.push({
        File: this.file,
        Offset: this.end - data.length + at,
        Text: decoder.decode(part).replace(/\r?\n$/, ""),
        IsContext: false,
      });
      at += part.length;
    }
    return lines;
  }
}
