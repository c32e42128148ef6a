// The agent's time, in milliseconds. Countdowns are right even if the browser's clock is wrong.
import { signal } from "@preact/signals";

let offset = 0;

export const now = signal(Date.now());

function tick(): void {
  now.value = Date.now() + offset;
}

export function setAgentTime(nanoseconds: number): void {
  offset = nanoseconds / 1e6 - Date.now();
  tick();
}

setInterval(tick, 1000);
