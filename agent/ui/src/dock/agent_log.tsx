// Streams the log of a node's or a server's agent.
import { useEffect, useState } from "preact/hooks";
import { request, route } from "@/api/http";
import { Code } from "@/components/layout";
import { messageOf } from "@/lib/hooks";
import type { Params } from "@/lib/router";

const CHARACTERS_MAX = 100_000;

async function readStream(path: string, signal: AbortSignal, onText: (text: string) => void): Promise<void> {
  const reader = (await request(path, { signal })).body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) onText(chunk.value);
  onText("[The agent has ended the stream.]\n");
}

export function AgentLog({ agent }: { agent: Params }) {
  const [level, setLevel] = useState("info");
  const [text, setText] = useState("");
  const path = route("agent/monitor", { ...agent, log_level: level, plain: true });
  useEffect(() => {
    const stop = new AbortController();
    const append = (more: string) => setText((before) => (before + more).slice(-CHARACTERS_MAX));
    readStream(path, stop.signal, append).catch((error) => stop.signal.aborted || append(`[${messageOf(error)}]\n`));
    return () => stop.abort();
  }, [path]);
  return (
    <>
      <div class="toolbar">
        <select aria-label="Log level" value={level} onChange={(event) => setLevel(event.currentTarget.value)}>
          {["error", "warn", "info", "debug"].map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <span class="muted">The newest line comes first.</span>
      </div>
      <Code>
        {text.trimEnd().split("\n").reverse().join("\n") || "The agent has logged nothing since this tab opened."}
      </Code>
    </>
  );
}
