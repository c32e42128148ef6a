// Requests to the agent that served the page. The token stays in this tab, and never enters an address.
import { signal } from "@preact/signals";
import { base, type Params, param, withQuery } from "@/lib/router";

export const token = signal(sessionStorage.getItem("token") ?? "");

/** Signing out also removes the drafts, which may hold secrets. */
export function setToken(secret: string): void {
  if (secret) sessionStorage.setItem("token", secret);
  else sessionStorage.clear();
  token.value = secret;
}

export class ApiError extends Error {
  /** The status is 0 if the agent was not reached. */
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }

  get isTemporary(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

export const asApiError = (error: unknown): ApiError =>
  error instanceof ApiError ? error : new ApiError(0, "The agent cannot be reached");

export const route = (path: string, params: Params = {}): string =>
  withQuery(`/v1/${path}`, { ...params, region: params.region ?? param("region") });

const urlOf = (path: string): string => new URL(`..${path}`, base).href;

/** Opens a WebSocket whose first message carries the token. */
export function openSocket(path: string): WebSocket {
  const socket = new WebSocket(urlOf(path).replace(/^http/, "ws"));
  socket.addEventListener("open", () => socket.send(JSON.stringify({ version: 1, auth_token: token.peek() })));
  return socket;
}

export async function request(path: string, init: RequestInit = {}, secret = token.peek()): Promise<Response> {
  const headers: HeadersInit = secret ? { "X-Nomad-Token": secret } : {};
  const response = await fetch(urlOf(path), { ...init, headers, cache: "no-store" }).catch((error) => {
    throw asApiError(error);
  });
  if (response.ok) return response;
  const missing = response.headers.get("X-Drover-Denied");
  const isFromProxy = response.headers.get("Content-Type")?.includes("html");
  const text = isFromProxy ? "" : await response.text();
  throw new ApiError(
    response.status,
    missing ? `Permission denied: ${missing}` : text || `The request failed with status ${response.status}`,
  );
}

export const getText = async (path: string): Promise<string> => (await request(path)).text();
export const get = async <T>(path: string): Promise<T> => (await request(path)).json();

/** A string is sent as it is, so JSON with 64-bit integers need not pass through JavaScript's numbers. */
export async function put<T = void>(path: string, body: object | string = {}): Promise<T> {
  const response = await request(path, { method: "PUT", body: typeof body === "string" ? body : JSON.stringify(body) });
  return JSON.parse((await response.text()) || "null");
}

export async function remove(path: string): Promise<void> {
  await request(path, { method: "DELETE" });
}

/** Appends members to the text of a JSON object. Of two members with one name, the agent takes the last. */
export const withMembers = (json: string, members: object): string =>
  `${json.trimEnd().slice(0, -1)},${JSON.stringify(members).slice(1)}`;
