// A service that is down, its waits, and a forced stop.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Agent } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { closeBrowser, inTab, SCREENS } from "./harness/tab";

describe("waits", () => {
  const agent = new Agent("one");
  const group = 'shutdown_delay = "1h"\nservice {\nname = "web"\nprovider = "nomad"\n}';
  const release = (number: number) => jobFile("web", { group, task: `env { RELEASE = ${number} }` });
  let old = { ID: "", NodeID: "" };
  before(async () => {
    await agent.start();
    await agent.run(release(1));
    await agent.jobIs("web", "running");
    old = await agent.allocationOf("web");
    await agent.run(release(2));
  });
  after(() => Promise.all([closeBrowser(), agent.remove()]));

  test(
    "a service without an instance is down, and not in progress",
    inTab(agent, async (tab) => {
      await tab.go("");
      await tab.sees(/Down\s+web\s+down for \d+ s/);
      await tab.sees(/Serving\s+0 of 1/);
      await tab.lacks("In progress");
      await tab.go("jobs");
      await tab.sees(/web.*down for.*0 of 1/s, "tbody");
    }),
  );

  test(
    "the job, the node and the list show the command",
    inTab(
      agent,
      async (tab) => {
        const command = `drover alloc stop -force ${old.ID}`;
        await tab.go(`clients/${old.NodeID}`);
        await tab.sees(command);
        await tab.go("jobs/web@default");
        await tab.sees(/down for.*This command kills the tasks/s);
        await tab.click("Copy");
        await tab.sees("Copied");
        assert.equal(await tab.page.evaluate(() => navigator.clipboard.readText()), command);
        await tab.click("All waits");
        await tab.sees("of job web");
        await tab.click("the stop of web.app[0]");
        await tab.sees(command, ".detail");
      },
      { ...SCREENS.light, permissions: ["clipboard-read", "clipboard-write"] },
    ),
  );

  test(
    "a forced stop ends the waits",
    inTab(agent, async (tab) => {
      await tab.go(`allocations/${old.ID}`);
      await tab.act("Force stop", "alloc stop -force");
      await tab.go("waits");
      await tab.sees("Nothing waits.");
      await tab.go("");
      await tab.sees(/Serving\s+1 of 1/);
      await tab.lacks("down for");
      await agent.command("job", "stop", "-detach", "-no-shutdown-delay", "web");
    }),
  );
});
