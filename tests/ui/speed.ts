// Measures the page in Chromium against the cluster of the benchmark web_ui. Usage: speed.ts URL SECONDS
import { setTimeout as sleep } from "node:timers/promises";
import { closeBrowser, Tab } from "./harness/tab";

const [url = "", seconds = ""] = process.argv.slice(2);
const RUNS = 7;

/** Prints the median and the maximum of several measurements in milliseconds. */
async function report(what: string, measure: (run: number) => Promise<number>): Promise<void> {
  const times: number[] = [];
  for (let run = 0; run < RUNS; run++) times.push(Math.round(await measure(run)));
  times.sort((a, b) => a - b);
  console.log(`${what}: median ${times[RUNS >> 1]} ms, slowest ${times.at(-1)} ms`);
}

/** The page notes in its own clock when it was last operated, and when it first had all its data afterwards. */
function markTimes(): void {
  let isWaiting = true;
  let wasBusy = false;
  let start = 0;
  for (const type of ["click", "input"]) {
    const begin = () => {
      performance.clearMeasures();
      [isWaiting, wasBusy, start] = [true, false, performance.now()];
    };
    addEventListener(type, begin, true);
  }
  new MutationObserver(() => {
    const isBusy = document.querySelector("[aria-busy=true]") !== null;
    wasBusy ||= isBusy;
    if (!isWaiting || !wasBusy || isBusy || !document.querySelector("h1")) return;
    isWaiting = false;
    performance.measure("loaded", { start });
  }).observe(document, { subtree: true, childList: true, attributes: true });
}

async function timeOf(tab: Tab, action: Promise<unknown>): Promise<number> {
  await action;
  for (let attempt = 0; attempt < 50; attempt++) {
    await sleep(500);
    const time = await tab.page.evaluate(() => performance.getEntriesByName("loaded")[0]?.duration);
    if (time !== undefined) return time;
  }
  throw new Error(`${tab.page.url()} did not load`);
}

async function timeUntilJobAppears(tab: Tab, run: number): Promise<number> {
  const ID = `appears-${Date.now()}-${run}`;
  const TaskGroups = [{ Name: "g", Tasks: [{ Name: "t", Driver: "mock_driver", Resources: { MemoryMB: 900_000 } }] }];
  await sleep(500 + 70 * run);
  const start = performance.now();
  await fetch(`${url}/v1/jobs`, { method: "PUT", body: JSON.stringify({ Job: { ID, TaskGroups } }) });
  await tab.page.waitForFunction((id) => document.body.textContent?.includes(id), ID, { polling: 20 });
  return performance.now() - start;
}

async function measureAll(): Promise<void> {
  const tab = await Tab.open({ url });
  await tab.page.addInitScript(markTimes);
  for (const path of ["", "jobs", "jobs/job-1@default", "allocations", "clients", "topology"]) {
    await report(`complete page /ui/${path}`, () => timeOf(tab, tab.page.goto(`${url}/ui/${path}`)));
  }
  for (const path of ["jobs", "clients", "allocations"]) {
    await tab.go(path);
    await report(`order ${path}`, (run) =>
      timeOf(
        tab,
        tab.page
          .locator("th button")
          .nth(run % 2)
          .click(),
      ),
    );
    await report(`search ${path}`, (run) =>
      timeOf(
        tab,
        tab.page
          .getByRole("searchbox")
          .last()
          .fill(`-${run + 1}`),
      ),
    );
  }
  await tab.go("jobs");
  await report("a new job is visible", (run) => timeUntilJobAppears(tab, run));

  await tab.go("allocations");
  tab.frames = [];
  await sleep(Number(seconds) * 1000);
  const { usedSize } = await (await tab.page.context().newCDPSession(tab.page)).send("Runtime.getHeapUsage");
  const rate = tab.frames.join("").length / Number(seconds);
  console.log(`after ${seconds} s: ${Math.round(usedSize / 1e6)} MB of heap, ${Math.round(rate / 1000)} KB/s`);
  await tab.close();
}

if (!url || !seconds) throw new Error("usage: speed.ts URL SECONDS");
void measureAll().finally(closeBrowser);
