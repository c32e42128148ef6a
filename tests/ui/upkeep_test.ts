// Quotas, a rebalance with a surge, and scheduled snapshots.
import { appendFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { Agent, until } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { closeBrowser, inTab } from "./harness/tab";

describe("upkeep", () => {
  const agent = new Agent("one");
  const west = agent.client("two", 'datacenter = "west"');
  appendFileSync(`${agent.folder}/agent.hcl`, `snapshot_schedule { path = "${agent.folder}/backups" }\n`);
  before(() => agent.start());
  after(() => Promise.all([closeBrowser(), agent.removeWith([west])]));

  test(
    "a job names the quota that it waits for",
    inTab(agent, async (tab) => {
      await agent.api("quota", { Name: "small", Limits: [{ Region: "global", RegionLimit: { MemoryMB: 100 } }] });
      await agent.api("namespace", { Name: "default", Quota: "small" });
      const group = `spread { attribute = "\${node.datacenter}" }\nmigrate {\nmax_surge = 1\nmin_healthy_time = "1m"\n}`;
      await agent.run(jobFile("web", { count: 2, group }));
      await tab.go("jobs");
      await tab.sees("128 needed > 100 limit");
      await agent.command("quota", "set", "small", "memory=110");
      await tab.sees("128 needed > 110 limit");
      await tab.go("quotas");
      await tab.sees(/small.*64/s);
      await agent.api("namespace", { Name: "default" });
    }),
  );

  test(
    "a plan starts, shows its surge, and can be stopped",
    inTab(agent, async (tab) => {
      await until("web runs", async () => (await agent.rows("jobs", "state=running"))[0]);
      await west.start();
      await until("a move would help", async () => (await agent.command("operator", "rebalance")).includes("west"));
      await tab.go("rebalance?plan=spread");
      await tab.sees("dc1 2 -> 1, west 0 -> 1");
      await tab.act("Start", "moves 1 allocation");
      await tab.sees("moving");
      await tab.go("jobs");
      await tab.sees("keeps the old allocation running");
      await tab.go("rebalance");
      await tab.act("Stop", "cancels");
      await tab.sees("cancelled");
    }),
  );

  test(
    "the page of backups shows the newest snapshot",
    inTab(agent, async (tab) => {
      await tab.go("backups");
      await tab.sees(/drover-global-.*\.snap/);
    }),
  );
});
