// Draws one series over time.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import Plot from "uplot";
import { useWidth } from "@/lib/hooks";
import { isDark, themeColor } from "@/lib/media";

interface Props {
  name: string;
  times: number[];
  values: number[];
  limit: number;
  format(value: number): string;
}

const clockText = (seconds: number) => new Date(seconds * 1000).toTimeString().slice(0, 5);

export default function Chart({ name, times, values, limit, format }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const [pointed, setPointed] = useState(-1);
  const dark = isDark.value;
  useLayoutEffect(() => {
    if (!box.current || width === 0) return;
    // Far below its limit, a series would be a flat line.
    const peak = Math.max(...values, 1);
    const top = peak < limit / 8 ? 2 ** Math.ceil(Math.log2(peak) + 1) : Math.max(limit, peak);
    const seconds = times.map((time) => time / 1e9);
    const end = seconds.at(-1) ?? 0;
    const axis = {
      stroke: themeColor("muted"),
      grid: { stroke: themeColor("line"), width: 1 },
      ticks: { show: false },
    };
    const options: Plot.Options = {
      width,
      height: 120,
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: { x: { range: [Math.min(seconds[0] ?? 0, end - 120), end] }, y: { range: [0, top] } },
      axes: [
        { ...axis, size: 24, incrs: [60, 120, 300], values: (_, ticks) => ticks.map(clockText) },
        { ...axis, size: 64, splits: [0, top / 2, top], values: (_, ticks) => ticks.map(format) },
      ],
      series: [
        {},
        {
          stroke: themeColor("accent"),
          fill: themeColor("accent-soft"),
          width: 2,
          points: { show: values.length === 1 },
        },
      ],
      hooks: { setCursor: [({ cursor }) => setPointed(cursor.idx ?? -1)] },
    };
    const plot = new Plot(options, [seconds, values], box.current);
    return () => plot.destroy();
  }, [times, values, limit, format, width, dark]);
  return (
    <figure>
      <figcaption>
        {name}: <b>{format(values.at(pointed) ?? 0)}</b> of {format(limit)}
      </figcaption>
      <div ref={box} class="chart" />
    </figure>
  );
}
