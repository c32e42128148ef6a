// Takes screenshots of a real cluster. Usage: screenshots.ts FOLDER [--all]
// Without --all it takes those of the manual, and with it every view in every kind of screen.
import { setTimeout as sleep } from "node:timers/promises";
import { checkout, Shop } from "./harness/shop";
import { closeBrowser, SCREENS, Tab } from "./harness/tab";

const MANUAL = ["overview-light", "job-failing-light", "plan-light", "terminal-dark"];
const [folder, scope] = process.argv.slice(2);

const SCENES: Record<string, (tab: Tab) => Promise<void>> = {
  async plan(tab) {
    await tab.go("jobs/checkout@default/definition");
    await tab.edit(checkout("2.0").replace("512", "768"));
    await tab.click("Plan");
    await tab.control("Run").scrollIntoViewIfNeeded();
  },
  async terminal(tab) {
    await tab.go("jobs/storefront@default/logs?search=timeout&context=2");
    await tab.click("Shell");
    await tab.typeInTerminal("echo $NOMAD_ALLOC_NAME; ls");
  },
  async drain(tab) {
    await tab.go("clients?order=-Allocations");
    await tab.page.locator("[data-row]").first().click();
    await tab.click("Drain");
    await tab.sees(/Prediction:.*Lowest/s, "dialog");
  },
  async "failure-points"(tab) {
    await tab.go("failure-points");
    await tab.sees(/If node \S+ is lost/);
  },
  async find(tab) {
    await tab.go("jobs");
    await tab.page.keyboard.press("Control+k");
    await tab.fill("Find", "bill");
  },
  async "sign-in"(tab) {
    await tab.go("settings/tokens");
    await tab.click("Sign out");
  },
};

async function takeAll(shop: Shop): Promise<void> {
  await shop.start();
  await sleep(15_000); // logs and charts fill
  const views = Object.entries(await shop.views()).map(([name, path]) => [name, (tab: Tab) => tab.go(path)] as const);
  for (const [screen, options] of Object.entries(SCREENS)) {
    const tab = await Tab.open(shop.server, options);
    for (const [name, show] of [...views, ...Object.entries(SCENES)]) {
      if (scope !== "--all" && !MANUAL.includes(`${name}-${screen}`)) continue;
      await show(tab);
      await sleep(300);
      await tab.settled();
      await tab.page.screenshot({ path: `${folder}/${name}-${screen}.png` });
    }
    await tab.close();
  }
}

if (!folder) throw new Error("usage: screenshots.ts FOLDER [--all]");
const shop = new Shop();
void takeAll(shop).finally(() => Promise.all([closeBrowser(), shop.remove()]));
