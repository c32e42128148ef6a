// Lays out and draws the node map: one cell for each node, in groups.
import type { NodeMap } from "@schema";
import { toneOf } from "@/components/values";
import { counted } from "@/lib/format";
import { themeColor } from "@/lib/media";

const TITLE_HEIGHT = 30;
const SYMBOLS: Record<string, string> = { bad: "×", warn: "!", busy: "↓", quiet: "–" };

export interface MapLayout {
  width: number;
  height: number;
  size: number;
  titles: { text: string; y: number }[];
  /** In reading order. `node` is an index into the map's columns. */
  cells: { node: number; x: number; y: number }[];
}

export function layOut(map: NodeMap, width: number): MapLayout {
  const size = Math.min(Math.max(Math.floor(Math.sqrt((width * 420) / map.State.length)), 10), 96);
  const perRow = Math.max(Math.floor(width / size), 1);
  const groups = map.Groups.map((name) => ({ name, nodes: [] as number[] }));
  for (const [node, group] of map.Group.entries()) groups[group]?.nodes.push(node);
  const layout: MapLayout = { width, height: 0, size, titles: [], cells: [] };
  for (const { name, nodes } of groups.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const top = layout.height + TITLE_HEIGHT;
    layout.titles.push({ text: `${name || "none"} · ${counted(nodes.length, "node")}`, y: top - 12 });
    for (const [i, node] of nodes.entries())
      layout.cells.push({ node, x: (i % perRow) * size, y: top + Math.floor(i / perRow) * size });
    layout.height = top + Math.ceil(nodes.length / perRow) * size;
  }
  return layout;
}

/** A cell is filled from the bottom by its `levels` entry, from 0 to 1. A node that is not ready has a symbol. */
export function draw(
  canvas: HTMLCanvasElement,
  map: NodeMap,
  layout: MapLayout,
  levels: number[],
  labels: string[],
): void {
  canvas.width = layout.width * devicePixelRatio;
  canvas.height = layout.height * devicePixelRatio;
  const pen = canvas.getContext("2d");
  if (!pen) return;
  const [text = "", accent = "", soft = "", surface = ""] = ["text", "accent", "accent-soft", "surface"].map(
    themeColor,
  );
  const tones = map.States.map(toneOf);
  const colors = tones.map((tone) => themeColor(tone === "bad" || tone === "warn" ? tone : "muted"));
  const side = layout.size - Math.ceil(layout.size / 14);
  const isLarge = side >= 56;
  pen.scale(devicePixelRatio, devicePixelRatio);
  Object.assign(pen, {
    font: `600 12px ${getComputedStyle(canvas).fontFamily}`,
    textBaseline: "middle",
    fillStyle: text,
  });
  for (const title of layout.titles) pen.fillText(title.text, 0, title.y);
  pen.textAlign = "center";
  for (const { node, x, y } of layout.cells) {
    const state = map.State[node] ?? 0;
    const symbol = SYMBOLS[tones[state] ?? ""];
    pen.fillStyle = symbol ? (colors[state] ?? "") : soft;
    pen.fillRect(x, y, side, side);
    // A large cell keeps its upper part for text.
    const filled = symbol ? 0 : Math.ceil((levels[node] ?? 0) * (isLarge ? side - 40 : side));
    pen.fillStyle = accent;
    pen.fillRect(x, y + side - filled, side, filled);
    pen.fillStyle = symbol ? surface : text;
    if (isLarge) {
      pen.fillText((map.Names[node] ?? "").replace(/^.{2,}(.{12})$/, "…$1"), x + side / 2, y + 13, side - 8);
      pen.fillText((symbol ? map.States[state] : labels[node]) ?? "", x + side / 2, y + 29, side - 8);
    } else if (symbol) {
      pen.fillText(symbol, x + side / 2, y + side / 2 + 1);
    }
  }
}
