// Carries all subscriptions of this tab over one WebSocket. Without a socket, the same paths are polled.
import { effect, signal, untracked } from "@preact/signals";
import { setAgentTime } from "@/lib/clock";
import { applyDelta, type Delta, type Document } from "./delta";
import { ApiError, asApiError, openSocket, request, route, token } from "./http";

const CONNECT_TIMEOUT = 6000;
const SILENCE_TIMEOUT = 12_000; // the agent sends a heartbeat every 5 s
const REQUEST_TIMEOUT = 10_000;
const POLL_INTERVAL = 2000;
const RECONNECT_DELAY_MAX = 30_000;
const POLICY_VIOLATION = 1008;

export interface LogFrame {
  File: string;
  Offset?: number; // after the data
  Data?: string;
  FileEvent?: string;
}

interface Subscriber {
  onView?(view: unknown): void;
  onFrame?(frame: LogFrame): void;
  onError(error: ApiError): void;
}

interface Subscription extends Subscriber {
  path: string;
  view: Document;
  isPolling: boolean;
}

interface Message extends Delta, Partial<LogFrame> {
  ID?: number;
  Time?: number;
  Error?: { Status: number; Message: string };
}

export const transport = signal<"connecting" | "live" | "polling" | "paused">("connecting");
/** When the agent last sent anything, by the browser's clock. */
export let lastContact = Date.now();

const subscriptions = new Map<number, Subscription>();
let lastId = 0;
let socket: WebSocket | undefined;
let failures = 0;
let timer = 0; // for the socket's timeout, or for the next attempt

function schedule(task: () => void, delay: number): void {
  clearTimeout(timer);
  timer = window.setTimeout(task, delay);
}

function send(message: object): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
}

async function poll(id: number, one: Subscription): Promise<void> {
  if (one.isPolling) return;
  one.isPolling = true;
  const result = await request(one.onFrame ? `${one.path}&origin=end` : one.path, {
    signal: AbortSignal.timeout(REQUEST_TIMEOUT),
  })
    .then((response) => response.text())
    // A log is a sequence of JSON objects.
    .then((text) => JSON.parse(one.onFrame ? `[${text.replace(/\}(?=\{"(?:Offset|File)")/g, "},")}]` : text))
    .catch(asApiError);
  one.isPolling = false;
  if (!subscriptions.has(id) || transport.peek() !== "polling") return;
  if (result instanceof ApiError) return one.onError(result);
  lastContact = Date.now();
  if (one.onFrame) result.forEach(one.onFrame);
  one.onView?.(result);
}

function pollAll(): void {
  if (transport.peek() === "polling") for (const [id, one] of subscriptions) void poll(id, one);
}

function receive(message: Message): void {
  failures = 0;
  lastContact = Date.now();
  transport.value = "live";
  schedule(fallBack, SILENCE_TIMEOUT);
  if (message.Time) setAgentTime(message.Time);
  const one = subscriptions.get(message.ID ?? 0);
  if (!one) return;
  if (message.Error) one.onError(new ApiError(message.Error.Status, message.Error.Message));
  if (message.File) one.onFrame?.({ ...message, File: message.File });
  if (!message.Set) return;
  one.view = applyDelta(one.view, message);
  one.onView?.(one.view);
}

function disconnect(): void {
  clearTimeout(timer);
  if (socket) Object.assign(socket, { onmessage: null, onclose: null }).close();
  socket = undefined;
}

function fallBack(): void {
  disconnect();
  transport.value = "polling";
  pollAll();
  schedule(connect, Math.min(500 * 2 ** failures++, RECONNECT_DELAY_MAX));
}

function connect(): void {
  socket = openSocket(route("view/socket"));
  socket.onopen = () => {
    for (const [id, one] of subscriptions) send({ Subscribe: id, Path: one.path });
  };
  socket.onmessage = (event) => receive(JSON.parse(event.data));
  socket.onclose = ({ code, reason }) => {
    if (code !== POLICY_VIOLATION || transport.peek() === "live") return fallBack();
    disconnect();
    transport.value = "paused";
    for (const one of [...subscriptions.values()]) one.onError(new ApiError(403, reason));
  };
  schedule(fallBack, CONNECT_TIMEOUT);
}

function restart(): void {
  disconnect();
  transport.value = document.hidden ? "paused" : "connecting";
  if (!document.hidden) connect();
}

/** Returns the function that ends the subscription. */
export function subscribe(path: string, subscriber: Subscriber): () => void {
  const id = ++lastId;
  const one = { ...subscriber, path, view: {}, isPolling: false };
  subscriptions.set(id, one);
  send({ Subscribe: id, Path: path });
  if (transport.peek() === "polling") void poll(id, one);
  return () => {
    if (subscriptions.delete(id)) send({ Unsubscribe: id });
  };
}

export function startSubscriptions(): void {
  effect(() => {
    void token.value;
    untracked(restart);
  });
  document.addEventListener("visibilitychange", restart);
  setInterval(pollAll, POLL_INTERVAL);
}
