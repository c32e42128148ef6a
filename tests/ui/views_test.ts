// Every view of a cluster with healthy, failing and waiting work, through a server that runs no tasks itself.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import type * as Axe from "axe-core";
import { until } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { Shop } from "./harness/shop";
import { closeBrowser, inTab, SCREENS, type Tab } from "./harness/tab";

declare const axe: typeof Axe;
const axeSource = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

/** A node searches for one second at a time, so a busy machine needs several requests. */
const searchUntil = (tab: Tab, expected: RegExp) =>
  until(`the search finds ${expected}`, async () => {
    if (expected.test(await tab.text(".log"))) return true;
    await tab.control("Search older lines").click({ timeout: 5000 });
    return false;
  });

async function seriousFindings({ page }: Tab, runOnly?: string[]): Promise<string[]> {
  if (await page.evaluate(() => typeof axe === "undefined")) await page.evaluate(axeSource);
  const violations = await page.evaluate(
    async (only) => (await axe.run({ preload: false, runOnly: only, resultTypes: ["violations"] })).violations,
    runOnly,
  );
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .map(({ id, nodes }) => `${page.url()}: ${id} at ${nodes[0]?.html}`);
}

const overflows = ({ page }: Tab) =>
  page.locator("html, main").evaluateAll((boxes) => boxes.some((box) => box.scrollWidth > box.clientWidth));

describe("a cluster with problems", () => {
  const shop = new Shop();
  const { server } = shop;
  before(() => shop.start());
  after(() => Promise.all([closeBrowser(), shop.remove()]));

  test(
    "three kinds of trouble differ in the list, and each cause is one click away",
    inTab(server, async (tab) => {
      const causes = {
        billing: [/exit 3, next try in \d min/, "See the error", "password authentication failed"],
        analytics: [/needs 879 GiB of memory; the freest node has 2\d GiB/, "See why", /Exhausted: memory\s+−3/],
        checkout: [/waits for promotion/, "Review", /2\s+on earlier versions/],
      } as const;
      for (const [job, [sentence, button, detail]] of Object.entries(causes)) {
        assert.match(await server.command("job", "status", job), sentence);
        await tab.go("jobs");
        assert.match(await tab.row(job).innerText(), sentence);
        await tab.click("Overview");
        await tab.sees(sentence);
        await tab.click(button);
        await tab.sees(detail);
      }
    }),
  );

  test(
    "each view needs at most three requests, is accessible, and fits a phone",
    inTab(server, async (tab) => {
      const findings: string[] = [];
      for (const [name, path] of Object.entries(await shop.views())) {
        await tab.page.goto("about:blank");
        await tab.page.setViewportSize(SCREENS.light.viewport);
        await tab.page.emulateMedia({ colorScheme: "light" });
        tab.requests = [];
        await tab.go(path);
        // The files open on top of another view.
        if (new Set(tab.requests).size > 3 && name !== "files") findings.push(`${name} requests ${tab.requests}`);
        findings.push(...(await seriousFindings(tab)));
        await tab.page.emulateMedia({ colorScheme: "dark" });
        await tab.page.setViewportSize(SCREENS.phone.viewport);
        await until(`${name} fits a phone`, async () => !(await overflows(tab)));
        findings.push(...(await seriousFindings(tab, ["color-contrast", "scrollable-region-focusable"])));
      }
      assert.deepEqual(findings, []);
    }),
  );

  test(
    "the keyboard alone finds a job, its logs, a shell and an action",
    inTab(server, async (tab) => {
      const { keyboard } = tab.page;
      await tab.go("jobs");
      await keyboard.type("/store");
      await tab.sees("1 in total");
      await keyboard.type("\nl");
      await tab.sees("GET /products", ".log");
      await keyboard.press("s");
      await tab.typeInTerminal("echo $((6 * 7))x");
      await tab.sees("42x", ".dock");
      assert.deepEqual(await seriousFindings(tab), []);
      await keyboard.press("Shift+Escape");
      await keyboard.press("Control+k");
      await keyboard.type("analyt");
      await tab.sees("job in default", "dialog");
      assert.deepEqual(await seriousFindings(tab), []);
      await keyboard.press("Enter");
      await tab.sees("879 GiB");
      await tab.sees("42x", ".dock");
      await keyboard.type(":stop\n");
      await tab.sees("drover job stop analytics", "dialog");
      assert.deepEqual(await seriousFindings(tab), []);
    }),
  );

  test(
    "the address holds the filter and the order, and Back restores them",
    inTab(server, async (tab) => {
      await tab.go("jobs");
      await tab.click("waiting 2");
      await tab.click("Job");
      await tab.click("Job");
      await tab.page.reload();
      await tab.click("checkout");
      await tab.sees("Timeline");
      await tab.page.goBack();
      await tab.sees(/2 in total.*checkout.*analytics/s, "main");
    }),
  );

  test(
    "Nomad's addresses lead to the same things",
    inTab(server, async (tab) => {
      const { ID, NodeID } = await server.allocationOf("storefront");
      const [evaluation] = await server.rows("evaluations", "job=billing");
      const [run] = await server.rows("jobs", "job=backup");
      const pages = {
        "jobs/storefront": "The public shop.",
        "jobs/storefront%40default/app": "3 in total",
        [`jobs/${encodeURIComponent(run?.ID ?? "")}@default`]: "a run of backup",
        [`allocations/${ID}/server/logs`]: "GET /products",
        [`allocations/${ID}/server/fs`]: "local/",
        [`clients/${NodeID}/monitor`]: "The newest line comes first",
        [`evaluations?currentEval=${evaluation?.ID}`]: `${evaluation?.ID}`,
        "exec/storefront/app/server": "Connect",
        "variables/path/nomad/jobs": "nomad/jobs/billing",
        "administration/policies/readers": 'policy = "read"',
      };
      for (const [path, text] of Object.entries(pages)) {
        await tab.go(path);
        await tab.sees(text);
      }
      assert.equal(await server.command("ui", "-show-url", "storef"), `${server.url}/ui/jobs/storefront@default\n`);
    }),
  );

  test(
    "a node reports its usage and its checks, and runs a job's action",
    inTab(server, async (tab) => {
      await tab.go(`allocations/${(await server.allocationOf("gateway")).ID}`);
      await tab.sees(/Memory of server: [1-9].* of 64 MiB.*Health checks.*success/s);
      await tab.go("topology");
      await tab.page.locator("canvas").click({ position: { x: 20, y: 50 } });
      await tab.sees(/worker-\d.*Memory: [1-9]/s);
      await tab.go("jobs/storefront@default");
      await tab.click("flush-cache");
      await tab.click("Run flush-cache");
      await tab.sees(/the cache is empty.*exited with code 0/s, ".dock");
    }),
  );

  test(
    "logs are searched and scrolled through rotated files, and downloaded",
    inTab(server, async (tab) => {
      await server.run(
        jobFile("chatty", {
          script: "echo first needle; seq -f 'line %06g' 270000; echo last; exec sleep 3600",
          task: "logs { max_file_size = 1 }",
        }),
      );
      await server.jobIs("chatty", "running");
      await tab.go("jobs/chatty@default/logs?stream=stdout");
      await tab.sees(/line 270000\n.*\nlast/, ".log");
      const oldest = Number((await tab.text(".log")).match(/line (\d+)/)?.[1]);
      await tab.page.locator(".log").evaluate((box) => box.scrollTo(0, 0));
      await tab.sees(new RegExp(`line ${oldest - 1}\n.*\nline ${oldest}\n`), ".log");
      await tab.control("Follow").waitFor();
      await tab.fill("Search the logs", "NEEDLE");
      await searchUntil(tab, /first needle/);
      await tab.go("jobs/chatty@default/logs?stream=stdout&regex=true&context=2&search=13500[0]$");
      await searchUntil(tab, /^[^\n]*\nline 134998.*line 135002$/s);
      const [saved] = await Promise.all([tab.page.waitForEvent("download"), tab.click("Download")]);
      assert.equal(readFileSync(await saved.path(), "utf8").split("\n").length, 270_003);
    }),
  );

  test(
    "a canary is promoted",
    inTab(server, async (tab) => {
      await tab.go("jobs/checkout@default");
      await tab.act("Promote", /replaces 2 allocations.*drover deployment promote/s);
      assert.equal((await server.jobIs("checkout", "running")).Outdated, 0);
    }),
  );

  test(
    "a job lists its upstreams",
    inTab(server, async (tab) => {
      const blocks = "connect {\nsidecar_service {\nproxy {\nupstreams {";
      const upstream = `${blocks}\ndestination_name = "db"\nlocal_bind_port = 7000\n}\n}\n}\n}`;
      const group = `network { mode = "bridge" }\nservice {\nname = "web"\n${upstream}\n}`;
      await server.run(jobFile("meshed", { count: 0, group }));
      await tab.go("jobs/meshed@default");
      await tab.sees(/Upstreams.*web\tdb\t127\.0\.0\.1:7000/s);
    }),
  );

  test(
    "the failure points name what each loss would do",
    inTab(server, async (tab) => {
      await tab.go("failure-points");
      await tab.sees(/If node \S+ is lost.*storefront/s);
      await tab.go("failure-points/servers");
      await tab.sees("The servers lose their quorum.");
    }),
  );

  test(
    "a drain shows what would move, and moves it",
    inTab(server, async (tab) => {
      const { NodeID, Name } = await server.allocationOf("storefront");
      await tab.go(`clients/${NodeID}`);
      await tab.click("Drain");
      await tab.sees(`${Name}\tmoves to another node`, "dialog");
      await tab.sees(/Prediction:.*Before\tLowest\tAfter.*storefront\t\d/s, "dialog");
      await tab.page.getByLabel("Deadline").selectOption("Stop everything now");
      await tab.submit();
      await tab.act("Make eligible", "drover node eligibility -enable");
      await until(
        "the allocations have left",
        async () => (await server.rows("allocations", `job=storefront&node=${NodeID}&state=running`)).length === 0,
      );
    }),
  );
});
