// What a user does with jobs and variables on a dev agent.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { JobSubmission, Variable } from "@schema";
import { SAMPLES } from "@/editor/samples";
import { Agent, until } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { closeBrowser, inTab } from "./harness/tab";

describe("a dev agent", () => {
  const agent = new Agent("dev");
  before(() => agent.start());
  after(() => Promise.all([closeBrowser(), agent.remove()]));

  test(
    "a newcomer runs the sample, breaks it, finds the cause, reverts, and opens a shell",
    inTab(agent, async (tab) => {
      await tab.page.goto(agent.url);
      for (const button of ["Run the sample job", "Plan", "Run"]) await tab.click(button);
      await tab.sees(/^running/, ".page-header .subtitle");
      await tab.click("Edit");
      await tab.edit(SAMPLES.service?.replace(/while.*done/, "ecko hello") ?? "");
      await tab.click("Plan");
      await tab.sees(/1 stopped and replaced.*\+ args\[1\]: ecko hello/s);
      await tab.click("Run");
      await tab.sees(/exit 127, next try.*ecko: not found/s);
      await tab.click("Full log");
      await tab.sees("ecko: not found", ".log");
      await tab.page.goBack();
      await tab.act("Revert", /− args\[1\]: ecko hello.*drover job revert hello 0/s);
      await tab.sees(/^running.*version 2/s, ".page-header .subtitle");
      await tab.click("Shell");
      await tab.typeInTerminal("echo in $NOMAD_JOB_NAME");
      await tab.sees("in hello", ".dock");
    }),
  );

  test(
    "the editor marks errors, keeps its draft, and never runs an outdated plan",
    inTab(agent, async (tab) => {
      tab.expectError(/status of [45]\d\d.*(parse|job\/race)/);
      await tab.go("jobs/run");
      await tab.edit(jobFile("race").replace("count", "cont"));
      await tab.page.reload();
      await tab.click("Plan");
      await tab.sees(/3,5.*did you mean "count"/);
      await tab.sees(/^cont$/, ".cm-lintRange-error");
      const buffer = Buffer.from(`\ufeff${jobFile("race", { memory: 900_000 }).replaceAll("\n", "\r\n")}`, "utf16le");
      await tab.page.getByLabel("Open a file").setInputFiles({ name: "race.hcl", mimeType: "text/plain", buffer });
      await tab.sees("900000");
      await tab.click("Plan");
      await tab.sees("Exhausted: memory");
      await agent.run(jobFile("race", { count: 0 }));
      await tab.click("Run");
      await tab.sees("Somebody has changed the job");
      assert.equal((await agent.job("race")).Row.Version, 0);
    }),
  );

  test(
    "scale, stop and start keep the file and its variables",
    inTab(agent, async (tab) => {
      await agent.run(
        `variable "word" {}\n${jobFile("kept", { task: "env { WORD = var.word }" })}`,
        "-var",
        'word=a "b"',
      );
      await tab.go("jobs/kept@default/definition");
      await tab.click("Plan");
      await tab.sees("The definition is unchanged");
      await agent.jobIs("kept", "running");
      await tab.click("Status");
      await tab.act("Scale", "adds 1 allocation", { Count: "2" });
      await tab.sees(/^running.*version 1/s, ".page-header .subtitle");
      await tab.act("Stop", "In the region global, this stops 2 running allocations");
      await tab.act("Start", "drover job start kept");
      const { Running, Version } = await agent.jobIs("kept", "running");
      assert.equal(Running, 2);
      assert.deepEqual((await agent.api<JobSubmission>(`job/kept/submission?version=${Version}`)).VariableFlags, {
        word: 'a "b"',
      });
      await tab.click("Versions");
      await tab.act("Tag", "drover job tag apply", { Name: "good" });
      await tab.sees("tagged good");
    }),
  );

  test("a rolling restart goes on after the tab has closed", async () => {
    const restarts = async () => (await agent.rows("allocations", "job=rolled")).map((row) => row.Restarts).join();
    await agent.run(jobFile("rolled", { count: 3 }));
    await agent.jobIs("rolled", "running");
    await inTab(agent, async (tab) => {
      await tab.go("jobs/rolled@default");
      await tab.act("Restart", "restarts 3 allocations");
    })();
    await until("each allocation has restarted once", async () => (await restarts()) === "1,1,1");
    assert.match(await agent.command("job", "restart", "-rolling", "rolled"), /has ended/);
    assert.equal(await restarts(), "2,2,2");
  });

  test(
    "rows stay under the pointer, and marked rows get a result each",
    inTab(agent, async (tab) => {
      for (const id of ["bulk-b", "bulk-c"]) await agent.run(jobFile(id, { count: 0 }));
      await tab.go("jobs?search=bulk&order=ID");
      await tab.row("bulk-b").hover();
      await agent.run(jobFile("bulk-a", { count: 0 }));
      await tab.sees(/bulk-b.*bulk-c.*bulk-a/s);
      await tab.page.mouse.move(0, 0);
      await tab.sees(/bulk-a.*bulk-b.*bulk-c/s);
      await tab.page.keyboard.type("jxjjx");
      await tab.click("Stop");
      await tab.submit();
      await tab.sees(/bulk-a.*done.*bulk-c.*done/s, "dialog");
      assert.deepEqual(
        (await agent.rows("jobs", "search=bulk&state=stopped")).map((row) => row.ID),
        ["bulk-a", "bulk-c"],
      );
    }),
  );

  test(
    "the periodic and the parameterized sample run, and fold their children",
    inTab(agent, async (tab) => {
      for (const [sample, action, fields] of [
        ["periodic", "Run now", {}],
        ["parameterized", "Dispatch", { name: "Ada" }],
      ] as const) {
        await tab.go(`jobs/run?sample=${sample}`);
        for (const button of ["Plan", "Run"]) await tab.click(button);
        await tab.act(action, "starts one run", fields);
        await tab.sees("complete", ".scroller");
      }
      await tab.go("jobs?search=report");
      await tab.sees(/1 in total.*last run.*next run/s);
    }),
  );

  test(
    "a variable hides its values, and an edit never overwrites a newer one",
    inTab(agent, async (tab) => {
      tab.expectError(/status of 409/);
      const stored = async () => (await agent.api<Variable>("var/shop/db")).Items;
      await tab.go("variables/new");
      for (const [label, value] of Object.entries({ Path: "shop/db", Key: "password", Value: "two\nlines" }))
        await tab.fill(label, value);
      await tab.act("Save", "password=VALUE");
      await tab.control("Show").waitFor();
      assert.equal(await tab.page.getByLabel("Value").count(), 0);
      assert.deepEqual(await stored(), { password: "two\nlines" });
      await tab.click("Show");
      await tab.fill("Value", "mine");
      await agent.api("var/shop/db", { Items: { password: "theirs" } });
      await tab.sees("Somebody has changed this variable");
      await tab.click("Save");
      await tab.submit();
      await tab.sees("nothing was changed", "dialog");
      assert.deepEqual(await stored(), { password: "theirs" });
      await tab.click("Cancel");
      await tab.act("Delete", "drover var purge");
      await tab.sees("There are no variables");
    }),
  );

  test(
    "a long list loads only the rows near the screen, and keeps its position",
    inTab(agent, async (tab) => {
      for (let i = 100; i < 400; i++) await agent.api(`var/many/${i}`, { Items: { a: "b" } });
      await tab.go("variables?search=many");
      await tab.page.locator(".scroller").evaluate((box) => box.scrollTo(0, 200 * 32));
      await tab.click("many/305");
      await tab.page.goBack();
      await tab.sees("many/305", ".scroller");
      const { y: top = 0 } = (await tab.page.locator("thead").boundingBox()) ?? {};
      assert.equal((await tab.row("many/300").boundingBox())?.y, top + 32);
      assert.ok((await tab.page.locator("tbody tr").count()) <= 50);
    }),
  );
});
