// The page behind proxies, in many tabs, and while servers fail.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Agent, until } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { startProxy } from "./harness/servers";
import { closeBrowser, inTab, Tab } from "./harness/tab";

describe("connections", () => {
  const agent = new Agent("dev");
  const first = Agent.server("s1", 3);
  const servers = [first, Agent.server("s2", 3, first), Agent.server("s3", 3, first)];
  before(async () => {
    await agent.start();
    await agent.run(jobFile("counter", { script: "n=0; while sleep 0.5; do echo tick $((n += 1)).; done" }));
    await agent.jobIs("counter", "running");
  });
  after(() => Promise.all([closeBrowser(), ...[agent, ...servers].map((one) => one.remove())]));

  async function followsLog(tab: Tab): Promise<void> {
    const ticks = async () =>
      Array.from((await tab.text(".log")).matchAll(/tick (\d+)\./g), (match) => Number(match[1]));
    await tab.sees("tick 1.");
    await tab.sees(`tick ${(await ticks()).length + 3}.`);
    const seen = await ticks();
    assert.deepEqual(
      seen,
      seen.map((_, i) => i + 1),
    );
  }

  test("everything works below a path prefix", async () => {
    const url = await startProxy(agent.url, true);
    await inTab({ url }, async (tab) => {
      await tab.page.goto(`${url}/`);
      for (const name of ["Jobs", "counter", "Logs"]) await tab.click(name);
      await tab.page.reload();
      await followsLog(tab);
      await tab.click("Shell");
      await tab.typeInTerminal("echo in $NOMAD_JOB_NAME");
      await tab.sees("in counter", ".dock");
    })();
  });

  test("the page polls where a proxy refuses WebSockets", async () => {
    await inTab({ url: await startProxy(agent.url, false) }, async (tab) => {
      tab.expectError(/WebSocket connection/);
      await tab.go("jobs");
      await agent.run(jobFile("polled", { count: 0 }));
      await tab.sees(/polling.*polled/s);
      await tab.go("jobs/counter@default/logs");
      await followsLog(tab);
    })();
  });

  test(
    "ten tabs of one browser stay live, and a hidden tab pauses",
    inTab(agent, async (tab) => {
      const tabs = [tab];
      while (tabs.length < 10) tabs.push(new Tab(await tab.page.context().newPage(), agent.url));
      for (const one of tabs) await one.go("jobs");
      const setHidden = (value: boolean) =>
        tab.page.evaluate((hidden) => {
          Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
          document.dispatchEvent(new Event("visibilitychange"));
        }, value);
      await setHidden(true);
      await agent.run(jobFile("news", { count: 0 }));
      for (const one of tabs.slice(1)) await one.sees("news");
      assert.doesNotMatch(tab.frames.join(), /news/);
      await setHidden(false);
      await tab.sees("news");
    }),
  );

  test("the page survives a change of leader and its agent's restart", async () => {
    for (const server of servers) await server.start();
    const address = await until("a server leads", () => first.api<string>("status/leader"));
    const leader = servers.find((one) => address.startsWith(`${one.host}:`));
    const follower = servers.find((one) => one !== leader);
    assert.ok(leader && follower);
    const register = (id: string) =>
      until(`${id} is registered`, () => follower.run(jobFile(id, { count: 0 })).then(() => true));
    await inTab(follower, async (tab) => {
      tab.expectError(/ERR_CONNECTION|ERR_EMPTY|WebSocket connection|status of 500/);
      await tab.go("");
      await tab.sees("tolerates 1 failure");
      await leader.stop("SIGKILL");
      await register("after-election");
      await tab.sees(/tolerates no failure.*after-election/s);
      await follower.stop();
      await tab.sees(/cannot be reached.*What you see is \d+ s old.*after-election/s);
      await Promise.all([leader.start(), follower.start()]);
      await register("after-restart");
      await tab.sees(/live.*after-restart/s);
      await tab.lacks("What you see");
    })();
  });
});
