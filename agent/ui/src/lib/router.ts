// The address holds the state of a view. Paths are relative to the base that the agent writes.
import { signal } from "@preact/signals";

export type Params = Record<string, string | number | boolean | undefined>;

export const base = new URL(document.baseURI);

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

const currentAddress = () => ({
  path: decoded(location.pathname.slice(base.pathname.length).replace(/\/$/, "")),
  params: new URLSearchParams(location.search),
});

export const address = signal(currentAddress());
export const param = (name: string): string => address.value.params.get(name) ?? "";
export const selectedNamespace = (): string => param("namespace") || "*";

/** Leaves out parameters that are empty or false. */
export function withQuery(path: string, params: Params): string {
  const set = Object.entries(params).filter(([, value]) => value || value === 0);
  const query = new URLSearchParams(set.map(([name, value]) => [name, String(value)])).toString();
  return query ? `${path}?${query}` : path;
}

/** Returns a link that keeps the selected region and namespace. */
export const link = (path: string, params: Params = {}): string =>
  withQuery(`./${path}`, { region: param("region"), namespace: param("namespace"), ...params });

/** Returns a link to the current page with some parameters changed. */
export const changedLink = (params: Params): string =>
  withQuery(location.pathname, { ...Object.fromEntries(address.value.params), ...params });

export function navigate(to: string, replace = false): void {
  const url = new URL(to, base);
  // Logs, shells and the socket belong to one region, so another region gets a fresh page.
  if ((url.searchParams.get("region") ?? "") !== param("region")) {
    location[replace ? "replace" : "assign"](url);
    return;
  }
  if (url.pathname !== location.pathname) document.querySelector("main")?.scrollTo(0, 0);
  history[replace || url.href === location.href ? "replaceState" : "pushState"](null, "", url);
  address.value = currentAddress();
}

export const setParams = (params: Params, replace = false): void => navigate(changedLink(params), replace);

export function startRouter(): void {
  document.querySelector("base")?.setAttribute("href", base.href);
  addEventListener("popstate", () => {
    address.value = currentAddress();
  });
  addEventListener("click", (event) => {
    const anchor = event.target instanceof Element ? event.target.closest("a") : null;
    if (!anchor?.href.startsWith(base.href) || anchor.target) return;
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(anchor.href);
  });
}
