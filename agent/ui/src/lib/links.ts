// The addresses of objects. They are the same as in Nomad's web UI.
import { link, type Params } from "./router";

/** Slashes stay, because some proxies decode them, unless a browser would normalise the path. */
export function encodePath(id: string): string {
  const parts = id.split("/");
  return parts.map(encodeURIComponent).join(parts.some((part) => /^\.{0,2}$/.test(part)) ? "%2F" : "/");
}

export const jobLink = (namespace: string, id: string, tab = "", params: Params = {}): string =>
  link(`jobs/${encodePath(id)}@${encodeURIComponent(namespace)}${tab && `/${tab}`}`, params);
export const allocationLink = (id: string, tab = "", params: Params = {}): string =>
  link(`allocations/${id}${tab && `/${tab}`}`, params);
export const nodeLink = (id: string): string => link(`clients/${id}`);
export const variableLink = (namespace: string, path: string): string =>
  link(`variables/var/${encodePath(path)}@${encodeURIComponent(namespace)}`);
export const isWebUrl = (url: string): boolean => /^https?:\/\//i.test(url);
