// The lists of dynamic host volumes and their claims, and of CSI volumes and plugins.
import { after, before, describe, test } from "node:test";
import { Agent, until } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { closeBrowser, inTab } from "./harness/tab";

describe("volumes", () => {
  const agent = new Agent("one");
  before(() => agent.start());
  after(() => Promise.all([closeBrowser(), agent.remove()]));

  test(
    "a new volume appears, and its claim leads to it",
    inTab(agent, async (tab) => {
      await tab.go("storage");
      await tab.sees("There are no dynamic host volumes");
      await until("the node takes the volume", () =>
        agent.api("volume/host/create", { Volume: { Name: "ledger", PluginID: "mkdir" } }),
      );
      await tab.sees("ledger");
      await agent.run(jobFile("db", { group: 'volume "data" {\nsource = "ledger"\nsticky = true\n}' }));
      await tab.go("storage/claims");
      await tab.page.getByRole("link", { name: "ledger" }).click();
      await tab.sees("single-node-writer");
    }),
  );

  test(
    "a CSI volume leads to its plugin, which is not healthy",
    inTab(agent, async (tab) => {
      await tab.go("storage/CSI");
      await tab.sees("There are no CSI volumes");
      await agent.run(jobFile("nfs", { task: 'csi_plugin {\nid = "shares"\ntype = "node"\n}' }));
      const modes = [{ AccessMode: "multi-node-multi-writer", AttachmentMode: "file-system" }];
      await agent.api("volume/csi/photos", {
        Volumes: [{ ID: "photos", PluginID: "shares", RequestedCapabilities: modes }],
      });
      await tab.sees("photos");
      await tab.page.getByRole("link", { name: "shares" }).click();
      await tab.sees("0 of 1");
    }),
  );
});
