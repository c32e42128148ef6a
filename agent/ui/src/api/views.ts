// Hooks that keep a component's data up to date.
import type { Rows, Summaries } from "@schema";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Params } from "@/lib/router";
import { type ApiError, asApiError, get, route } from "./http";
import { subscribe } from "./subscriptions";

export type { Rows };

export interface Window<Row> {
  Total: number;
  Offset: number;
  Counts: Record<string, number>;
  Rows: Row[];
}

/** After a temporary error, `data` keeps its last value. */
export interface Loading<T> {
  data?: T;
  error?: ApiError;
  /** The request that `data` or `error` belongs to. */
  path?: string;
}

const failed =
  <T>(path: string, error: ApiError) =>
  (before: Loading<T>): Loading<T> => ({
    path,
    error,
    data: error.isTemporary && before.path === path ? before.data : undefined,
  });

function useSubscription<T>(path: string): Loading<T> {
  const [state, setState] = useState<Loading<T>>({});
  useLayoutEffect(
    () =>
      subscribe(path, {
        onView: (view) => setState({ path, data: view as T }),
        onError: (error) => setState(failed(path, error)),
      }),
    [path],
  );
  return state;
}

export function useSummary<Name extends keyof Summaries>(name: Name, params: Params): Loading<Summaries[Name]> {
  const path = route(`view/${name}`, params);
  const state = useSubscription<Summaries[Name]>(path);
  return state.path === path ? state : {};
}

/** After a change of `params`, the previous rows stay until the new ones arrive. */
export function useWindow<Name extends keyof Rows>(name: Name, params: Params) {
  const path = route(`view/${name}`, params);
  const state = useSubscription<Window<Rows[Name]>>(path);
  return { ...state, isOutdated: state.path !== path };
}

/** Loads a route that has no subscription: once, when `revision` changes, and optionally `every` so many ms. */
export function useFetch<T>(
  path: string,
  options: { every?: number; revision?: unknown; load?: (path: string) => Promise<T> } = {},
): Loading<T> {
  const { every, revision, load = get<T> } = options;
  const [state, setState] = useState<Loading<T>>({});
  useLayoutEffect(() => {
    let isActive = true;
    let timer = 0;
    async function refresh() {
      if (!document.hidden || !every) {
        const next = await load(path).then(
          (data) => () => ({ path, data }),
          (error) => failed<T>(path, asApiError(error)),
        );
        if (isActive) setState(next);
      }
      if (isActive && every) timer = window.setTimeout(refresh, every);
    }
    void refresh();
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [path, every, revision]);
  return state.path === path ? state : {};
}
