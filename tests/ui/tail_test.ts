// Splitting a followed log into lines.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Tail } from "@/logs/tail";

const LOG = Buffer.from("één\r\ntwee €\n\ndrie");
const frame = (start: number, end: number, file = 0) => ({
  File: `a.stdout.${file}`,
  Offset: end,
  Data: LOG.toString("base64", start, end),
});

test("any two frames give the same lines, however they split characters or overlap", () => {
  for (let cut = 0; cut <= LOG.length; cut++) {
    for (let resume = 0; resume <= cut; resume++) {
      const tail = new Tail();
      const lines = [frame(0, cut), frame(resume, LOG.length)].flatMap((one) => tail.add(one));
      assert.deepEqual(
        [...new Map(lines.map((line) => [line.Offset, line.Text])).values()],
        ["één", "twee €", "", "drie"],
      );
    }
  }
});

test("missed bytes are reported, and a rotation is not", () => {
  const tail = new Tail();
  tail.add(frame(0, 7));
  assert.equal(tail.add(frame(0, 7, 1))[0]?.followsGap, false);
  assert.equal(tail.add(frame(10, LOG.length, 1))[0]?.followsGap, true);
});
