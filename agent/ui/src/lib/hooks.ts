// General hooks.
import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Tracks work that a user has started. */
export function useTask() {
  const [state, setState] = useState({ busy: false, error: "" });
  async function start(work: () => Promise<unknown>): Promise<void> {
    setState({ busy: true, error: "" });
    setState({ busy: false, error: await work().then(() => "", messageOf) });
  }
  return { ...state, start };
}

/** Returns a value once it has stopped changing. */
export function useDebounced<T>(value: T, delay: number): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), delay);
    return () => clearTimeout(timer);
  }, [value, delay]);
  return settled;
}

export function useWidth(element: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) =>
      requestAnimationFrame(() => setWidth(entry?.contentRect.width ?? 0)),
    );
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, [element]);
  return width;
}
