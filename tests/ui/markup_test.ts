// Names, metadata, logs and files that hold markup stay text.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Agent } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { closeBrowser, inTab } from "./harness/tab";

const MARKUP = `"'><blink>&amp;`;
const QUOTED = JSON.stringify(MARKUP);
const JOB = `${MARKUP}/a?b#c%41@d`;

describe("markup in every name", () => {
  const agent = new Agent(
    MARKUP,
    `client {\nnode_class = ${QUOTED}\nmeta { note = ${QUOTED} }\n}
    ui {\nlabel {\ntext = ${QUOTED}\nbackground_color = "#ffee00"\n}\nvault { ui_url = "https://example.com/vault" }
    consul { ui_url = "javascript:alert(1)" }\ncontent_security_policy { frame_ancestors = ["https://example.com"] }\n}`,
  );
  before(() => agent.start());
  after(() => Promise.all([closeBrowser(), agent.remove()]));

  test(
    "no view makes an element or a script link of it",
    inTab(agent, async (tab) => {
      const hcl = jobFile(JOB, {
        script: String.raw`echo "$NOMAD_META_note" | tee "local/$NOMAD_META_note.html"; printf '\033[31m%s\377\n' "$NOMAD_META_note" >&2; exec sleep 3600`,
        job: `meta { note = ${QUOTED} }\nui {\ndescription = ${QUOTED}\nlink {\nlabel = ${QUOTED}\nurl = "javascript:alert(1)"\n}\n}`,
        group: `service {\nname = "web"\nprovider = "nomad"\ntags = [${QUOTED}]\n}`,
      });
      await agent.run(hcl.replace('"app"', QUOTED).replace('"server"', QUOTED));
      await agent.run(jobFile("nowhere", { group: `constraint {\nattribute = ${QUOTED}\nvalue = "x"\n}` }));
      await agent.api("namespace/other", { Name: "other", Description: MARKUP });
      await agent.api("node/pool/other", { Name: "other", Description: MARKUP });
      await agent.jobIs(JOB, "running");
      const { ID, NodeID } = await agent.allocationOf(JOB);
      async function check(within = "main") {
        await tab.settled();
        await tab.sees(MARKUP, within);
        assert.equal(await tab.page.locator("blink, a[href^=javascript]").count(), 0, tab.page.url());
      }
      for (const path of [
        "",
        "allocations",
        "deployments",
        "evaluations",
        "services",
        "clients",
        `clients/${NodeID}/details`,
        "servers",
        "namespaces",
        "node-pools",
        "jobs/nowhere@default",
        "jobs",
      ]) {
        await tab.go(path);
        await check();
      }
      await tab.click(JOB);
      await tab.page.reload();
      await check(".prose");
      await tab.click("Logs");
      await check(".log .ansi-red");
      await tab.act("Restart", `'"'\\''><blink>`);
      await tab.go(`allocations/${ID}`);
      for (const name of ["Files", `${MARKUP}/`, "local/", `${MARKUP}.html`]) await tab.click(name);
      await check(".dock pre");
      const { headers } = await fetch(
        `${agent.url}/v1/client/fs/cat/${ID}?${new URLSearchParams({ path: `${MARKUP}/local/${MARKUP}.html` })}`,
      );
      assert.match(headers.get("Content-Type") ?? "", /^text\/plain/);
    }),
  );

  test(
    "the ui block of the configuration takes effect",
    inTab(agent, async (tab) => {
      await tab.go("");
      assert.equal(await tab.text(".label"), MARKUP);
      assert.equal(
        await tab.page.locator(".label").evaluate((label) => label.style.backgroundColor),
        "rgb(255, 238, 0)",
      );
      assert.equal(await tab.control("Vault ↗").getAttribute("href"), "https://example.com/vault");
      await tab.lacks("Consul");
      const { headers } = await fetch(`${agent.url}/ui/`);
      assert.match(
        headers.get("Content-Security-Policy") ?? "",
        /frame-ancestors https:\/\/example.com;.*script-src 'self';/,
      );
      const plain = Agent.server("plain", 1, undefined, "ui { enabled = false }");
      await plain.start();
      const page = await (await fetch(`${plain.url}/ui/jobs`)).text().finally(() => plain.remove());
      assert.match(page, /no web interface.*ui.enabled = false/);
    }),
  );
});
