// Subscribes to the rows around a table's scroll position, which each query remembers.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Rows, useWindow } from "@/api/views";
import { type Params, withQuery } from "@/lib/router";

const STEP = 10; // the window moves by so many rows, so that tabs share subscriptions
const scrollPositions = new Map<string, number>();

export function useScrolledWindow<Name extends keyof Rows>(view: Name, query: Params, rowHeight: number) {
  const scroller = useRef<HTMLDivElement>(null);
  const key = withQuery(view, query);
  const offsetNow = () => Math.max(Math.floor((scrollPositions.get(key) ?? 0) / rowHeight / STEP) - 1, 0) * STEP;
  const [, redraw] = useState({});
  const offset = offsetNow();
  const limit = (Math.ceil(innerHeight / rowHeight / STEP) + 2) * STEP;
  const state = useWindow(view, { ...query, offset, limit });
  const isLoaded = state.data !== undefined;
  function onScroll() {
    scrollPositions.set(key, scroller.current?.scrollTop ?? 0);
    if (offsetNow() !== offset) redraw({});
  }
  useLayoutEffect(() => {
    if (!isLoaded) return;
    scroller.current?.scrollTo(0, scrollPositions.get(key) ?? 0);
    onScroll(); // the list may have become shorter
  }, [key, isLoaded]);
  return { state, limit, scroller, onScroll };
}
