// The live map of all nodes, on one canvas.
import type { NodeMap, NodeRow } from "@schema";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { get, route } from "@/api/http";
import { useSummary, useWindow, type Window } from "@/api/views";
import { ParamSelect } from "@/components/inputs";
import { Loaded, Problem } from "@/components/layout";
import { State } from "@/components/values";
import { counted, mebibytes, megahertz } from "@/lib/format";
import { useDebounced, useTask, useWidth } from "@/lib/hooks";
import { nodeLink } from "@/lib/links";
import { isDark } from "@/lib/media";
import { navigate, param, selectedNamespace, setParams } from "@/lib/router";
import { draw, layOut } from "./draw";

// The map has no IDs, which would triple its size. A node is found by its position.
const atPosition = (offset: number) => ({ order: "Position", offset, limit: 1 });

function fillOf(map: NodeMap, by: string): [number[], string[]] {
  if (by === "State") return [map.State.map(() => 1), map.State.map(() => "ready")];
  const values = by === "CPU" || by === "Allocations" ? map[by] : map.Memory;
  const full = by === "Allocations" ? values.reduce((a, b) => Math.max(a, b), 1) : 100;
  return [
    values.map((value) => value / full),
    values.map((value) => (value ? `${value}${by === "Allocations" ? "" : "%"}` : "")),
  ];
}

function PointedNode({ position }: { position: number }) {
  const row = useWindow("nodes", atPosition(useDebounced(position, 40))).data?.Rows[0];
  if (!row) return null;
  const { Allocations, CPU, CPUTotal, Memory, MemoryTotal } = row.Reserved;
  return (
    <>
      <b>{row.Name}</b>
      <State is={row.State} />
      <span>{counted(Allocations, "allocation")}</span>
      <span>
        {megahertz(CPU)} of {megahertz(CPUTotal)}
      </span>
      <span>
        {mebibytes(Memory)} of {mebibytes(MemoryTotal)}
      </span>
    </>
  );
}

function Cells({ map }: { map: NodeMap }) {
  const box = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const width = useWidth(box);
  const layout = useMemo(() => layOut(map, width || innerWidth), [map.Group, map.Groups, width]);
  const [pointed, setPointed] = useState(-1);
  const opening = useTask();
  const { size, cells } = layout;
  const cell = cells[pointed];
  const color = param("color");
  useLayoutEffect(() => {
    if (canvas.current && width > 0) draw(canvas.current, map, layout, ...fillOf(map, color));
  }, [map, layout, color, isDark.value]);

  const cellAt = ({ offsetX, offsetY }: MouseEvent) =>
    cells.findIndex(({ x, y }) => offsetX >= x && offsetX < x + size && offsetY >= y && offsetY < y + size);

  async function open(position?: number) {
    if (position === undefined) return;
    const [row] = (await get<Window<NodeRow>>(route("view/nodes", atPosition(position)))).Rows;
    if (row) navigate(nodeLink(row.ID));
  }

  function onKeyDown(event: KeyboardEvent) {
    const perRow = Math.floor(width / size);
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -perRow, ArrowDown: perRow }[event.key];
    if (event.key === "Enter") void opening.start(() => open(cell?.node));
    if (!step) return;
    event.preventDefault();
    setPointed(Math.min(Math.max(pointed + step, 0), cells.length - 1));
  }

  return (
    <div class="panel">
      <div class="subtitle map-status" role="status">
        {cell ? (
          <PointedNode position={cell.node} />
        ) : (
          "Point at a node, or use the arrow keys. ×\u00a0is down, !\u00a0disconnected, ↓\u00a0draining or starting, –\u00a0ineligible."
        )}
      </div>
      <Problem>{opening.error}</Problem>
      <div class="map" ref={box} style={{ height: `${layout.height}px` }}>
        <canvas
          ref={canvas}
          tabIndex={0}
          aria-label={`Map of ${counted(cells.length, "node")}`}
          onKeyDown={onKeyDown}
          onPointerMove={(event) => setPointed(cellAt(event))}
          onClick={(event) => opening.start(() => open(cells[cellAt(event)]?.node))}
        />
        {cell && (
          <span style={{ left: `${cell.x}px`, top: `${cell.y}px`, width: `${size - Math.ceil(size / 14)}px` }} />
        )}
      </div>
    </div>
  );
}

export function NodeMapView() {
  const job = useDebounced(param("job"), 300);
  const state = useSummary("node-map", { namespace: selectedNamespace(), group: param("group"), job });
  return (
    <>
      <div class="toolbar">
        <ParamSelect
          name="group"
          label="Group by"
          options={[
            ["", "By pool"],
            ["Datacenter", "By datacenter"],
            ["NodeClass", "By class"],
          ]}
        />
        <ParamSelect
          name="color"
          label="Fill by"
          options={[["", "Reserved memory"], ["CPU", "Reserved CPU"], ["Allocations"], ["State", "Only the state"]]}
        />
        <input
          aria-label="Only this job"
          placeholder="Only this job"
          data-key="/"
          value={param("job")}
          onInput={(event) => setParams({ job: event.currentTarget.value, color: "Allocations" }, true)}
        />
      </div>
      <Loaded state={state}>
        {(map) => (map.State.length > 0 ? <Cells map={map} /> : <div class="panel empty">No node has joined.</div>)}
      </Loaded>
    </>
  );
}
