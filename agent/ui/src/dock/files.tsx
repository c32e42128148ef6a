// Browses an allocation's directory. A file is shown as plain text or downloaded, and is never rendered.
import { useState } from "preact/hooks";
import { request, route } from "@/api/http";
import { useFetch } from "@/api/views";
import { Code, Grid, Loaded, Problem } from "@/components/layout";
import { Time } from "@/components/values";
import { decodeText, download } from "@/lib/bytes";
import { bytes, number } from "@/lib/format";
import { useTask } from "@/lib/hooks";

const PREVIEW_BYTES = 256 * 1024;
const ENTRIES_MAX = 500;

interface FileInfo {
  Name: string;
  IsDir: boolean;
  Size: number;
  FileMode: string;
  ModTime: string;
}

interface Location {
  allocation: string;
  path: string;
}

const loadText = async (path: string) => decodeText(new Uint8Array(await (await request(path)).arrayBuffer()));

function Preview({ allocation, path, info }: Location & { info: FileInfo }) {
  const state = useFetch(route(`client/fs/readat/${allocation}`, { path, offset: 0, limit: PREVIEW_BYTES }), {
    load: loadText,
  });
  const saving = useTask();
  const save = async () =>
    download(info.Name, [await (await request(route(`client/fs/cat/${allocation}`, { path }))).blob()]);
  return (
    <>
      <div class="toolbar">
        <button type="button" disabled={saving.busy} onClick={() => saving.start(save)}>
          Download {bytes(info.Size)}
        </button>
        {info.Size > PREVIEW_BYTES && <span class="muted">Only the first {bytes(PREVIEW_BYTES)} are shown.</span>}
      </div>
      <Problem>{saving.error}</Problem>
      <Loaded state={state}>
        {(text) => (text.includes("\0") ? <p class="muted">This file is not text.</p> : <Code>{text}</Code>)}
      </Loaded>
    </>
  );
}

function Listing({ allocation, path, onOpen }: Location & { onOpen(name: string): void }) {
  const state = useFetch<FileInfo[]>(route(`client/fs/ls/${allocation}`, { path }));
  const [filter, setFilter] = useState("");
  const entries = (state.data ?? [])
    .filter((one) => one.Name.includes(filter))
    .sort((a, b) => Number(b.IsDir) - Number(a.IsDir) || a.Name.localeCompare(b.Name));
  const rows = entries.slice(0, ENTRIES_MAX).map((one) => [
    <button key="name" type="button" class="link" onClick={() => onOpen(one.Name)}>
      {one.Name}
      {one.IsDir && "/"}
    </button>,
    !one.IsDir && bytes(one.Size),
    <code key="mode">{one.FileMode}</code>,
    <Time key="time" at={one.ModTime} />,
  ]);
  return (
    <Loaded state={state}>
      {(all) => (
        <>
          {all.length > ENTRIES_MAX && (
            <label>
              At most {ENTRIES_MAX} of {number(all.length)} entries are shown. Filter:{" "}
              <input onInput={(event) => setFilter(event.currentTarget.value)} />
            </label>
          )}
          {all.length === 0 ? (
            <p class="muted">This directory is empty.</p>
          ) : (
            <Grid head={["Name", "Size", "Mode", "Modified"]} rows={rows} />
          )}
        </>
      )}
    </Loaded>
  );
}

export function Files({ allocation, start }: { allocation: string; start: string }) {
  const [parts, setParts] = useState(start.split("/").filter(Boolean));
  const here = { allocation, path: `/${parts.join("/")}` };
  const state = useFetch<FileInfo>(route(`client/fs/stat/${allocation}`, { path: here.path }));
  return (
    <>
      <div>
        {["allocation", ...parts].map((name, depth) => (
          <span key={depth}>
            {depth > 0 && " / "}
            <button type="button" class="link" onClick={() => setParts(parts.slice(0, depth))}>
              {name}
            </button>
          </span>
        ))}
      </div>
      <Loaded state={state}>
        {(info) =>
          info.IsDir ? (
            <Listing {...here} onOpen={(name) => setParts([...parts, name])} />
          ) : (
            <Preview {...here} info={info} />
          )
        }
      </Loaded>
    </>
  );
}
