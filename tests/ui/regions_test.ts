// The region switch, and a job in all of its regions.
import { after, before, describe, test } from "node:test";
import { Agent, until } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { closeBrowser, inTab } from "./harness/tab";

describe("two regions", () => {
  const east = new Agent("one", 'region = "east"');
  const west = new Agent("two", 'region = "west"');
  const script = "while echo output of $NOMAD_REGION; do sleep 1; done";

  before(async () => {
    await Promise.all([east.start(), west.start()]);
    await east.command("server", "join", `${west.host}:14648`);
    await until("west answers", () => east.api("jobs?region=west"));
    await east.run(jobFile("far", { job: 'region = "west"', script }));
    await east.run(jobFile("both", { job: 'multiregion {\nregion "east" {}\nregion "west" {}\n}', script }));
    await Promise.all([west.jobIs("far", "running"), west.jobIs("both", "running")]);
  });
  after(() => Promise.all([closeBrowser(), east.remove(), west.remove()]));

  test(
    "the switch leads to the jobs and logs of another region",
    inTab(east, async (tab) => {
      await tab.go("jobs");
      await tab.sees("1 in total");
      await tab.page.getByLabel("Selected region").selectOption("west");
      await tab.sees("2 in total");
      await tab.go("jobs/far@default/logs?region=west");
      await tab.sees("output of west");
    }),
  );

  test(
    "a job is shown and stopped in all of its regions",
    inTab(east, async (tab) => {
      await tab.go("jobs/far@default/regions?region=west");
      await tab.sees(/east\s*not registered\s*west\s*running/, "main");
      await tab.go("jobs/both@default/regions");
      await tab.sees(/east\s*running.*west\s*running/s, "main");
      await tab.act("Stop in all regions", "drover job stop -global both");
      await tab.sees(/east\s*stopped.*west\s*stopped/s, "main");
    }),
  );
});
