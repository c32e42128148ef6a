// Signing in, and what a token for one namespace sees.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { AclToken } from "@schema";
import { Agent } from "./harness/agent";
import { jobFile } from "./harness/jobs";
import { startProvider } from "./harness/servers";
import { closeBrowser, inTab, type Tab } from "./harness/tab";

const reads = (namespace: string) =>
  `namespace "${namespace}" {\npolicy = "read"\ncapabilities = ["read-logs", "read-fs"]\nvariables {\npath "*" { capabilities = ["list"] }\n}\n}\n`;

describe("an agent with access control", () => {
  const agent = new Agent("dev", "acl { enabled = true }");
  const signedOut = { url: agent.url };
  const setRules = (Name: string, Rules: string) => agent.api(`acl/policy/${Name}`, { Name, Rules });

  async function signIn(tab: Tab, name: string, rules: string): Promise<AclToken> {
    await setRules(name, rules);
    const token = await agent.api<AclToken>("acl/token", { Name: name, Type: "client", Policies: [name] });
    await tab.go("jobs");
    await tab.fill("Token", ` ${token.SecretID} `);
    await tab.click("Sign in");
    await tab.sees(`Signed in: ${name}`);
    return token;
  }

  before(async () => {
    await agent.start();
    await agent.bootstrap();
    for (const name of ["own", "secret"]) {
      const job = `namespace = "${name}"`;
      await agent.api(`namespace/${name}`, { Name: name });
      await agent.api(`var/${name}-path?namespace=${name}`, { Items: { a: "b" } });
      await agent.run(
        jobFile(`${name}-web`, {
          job,
          script: `while echo ${name}-output; do sleep 1; done`,
          group: `service {\nname = "${name}-service"\nprovider = "nomad"\n}`,
        }),
      );
      await agent.run(jobFile(`${name}-huge`, { job, memory: 900_000 }));
      await agent.jobIs(`${name}-web`, "running");
    }
  });
  after(() => Promise.all([closeBrowser(), agent.remove()]));

  test(
    "a token for one namespace is sent nothing of another",
    inTab(signedOut, async (tab) => {
      const token = await signIn(tab, "one", `${reads("own")}node { policy = "read" }`);
      const sections = {
        Overview: /own-huge.*64 MiB of/s,
        Jobs: "2 in total",
        Allocations: "1 in total",
        Deployments: "2 in total",
        Evaluations: "own-web",
        Services: "own-service",
        Variables: "own-path",
        Namespaces: "1 in total",
        Nodes: /ready\s+1\s+\d+%/,
      };
      for (const [section, text] of Object.entries(sections)) {
        await tab.click(section);
        await tab.sees(text, "main");
      }
      await tab.page.keyboard.type(":web");
      await tab.sees("own-web", "dialog");
      await tab.settled();
      assert.doesNotMatch(tab.frames.join(), /secret/);
      assert.ok(!tab.requests.join().includes(token.SecretID));
      await tab.go(`allocations/${(await agent.allocationOf("secret-web")).ID}/logs`);
      await tab.sees(/Permission denied.*read-job/);
      assert.doesNotMatch(tab.frames.join(), /secret/);
    }),
  );

  test(
    "a refused panel names its right, and logs need no right on nodes",
    inTab(signedOut, async (tab) => {
      await signIn(tab, "narrow", reads("own"));
      await tab.click("Overview");
      await tab.sees(/own-huge.*needs the right node:read.*needs the right operator:read/s);
      await tab.go("jobs/own-web@own/logs?search=output");
      await tab.sees("own-output");
      assert.ok(await tab.control("Stop").isDisabled());
      assert.match((await tab.control("Shell").getAttribute("title")) ?? "", /alloc-exec in the namespace own/);
    }),
  );

  test(
    "an open tab loses what its token loses, even under the pointer and in the dock",
    inTab(signedOut, async (tab) => {
      const both = reads("own") + reads("secret");
      const token = await signIn(tab, "changing", both);
      await tab.go(`allocations/${(await agent.allocationOf("secret-web")).ID}/fs/alloc/logs/server.stdout.0`);
      await tab.sees("secret-output", ".dock");
      await tab.click("Jobs");
      await tab.page.getByLabel("Mark secret-web").check();
      await setRules("changing", reads("own"));
      await tab.lacks("secret");
      await tab.sees("2 in total");
      await setRules("changing", both);
      await tab.click("secret-web");
      await tab.click("Logs");
      await tab.sees("secret-output");
      await agent.api(`acl/token/${token.AccessorID}`, undefined, "DELETE");
      await tab.sees("The token was refused");
      await tab.lacks("secret");
    }),
  );

  test(
    "the socket checks each subscription, and ends a log when the right goes",
    inTab(signedOut, async (tab) => {
      const token = await signIn(tab, "socket", reads("own"));
      const logOf = async (job: string) =>
        `/v1/client/fs/logs/${(await agent.allocationOf(job)).ID}?task=server&type=stdout`;
      const paths = [
        await logOf("own-web"),
        await logOf("secret-web"),
        "/v1/view/nodes",
        "/v1/view/jobs?oder=ID",
        "/v1/jobs",
      ];
      await tab.page.evaluate(
        ({ auth_token, wanted }) => {
          const socket = new WebSocket(`ws://${location.host}/v1/view/socket`);
          const output = document.body.appendChild(document.createElement("output"));
          socket.onmessage = ({ data }) => output.append(data);
          socket.onopen = () => {
            for (const message of [
              { version: 1, auth_token },
              ...wanted.map((Path, i) => ({ Subscribe: i + 1, Path })),
            ])
              socket.send(JSON.stringify(message));
          };
        },
        { auth_token: token.SecretID, wanted: paths },
      );
      await tab.sees('"ID":1,"File"', "output");
      for (const [i, status] of [403, 403, 400, 404].entries())
        await tab.sees(`"ID":${i + 2},"Error":{"Status":${status}`, "output");
      await setRules("socket", 'namespace "own" { policy = "read" }');
      await tab.sees('"ID":1,"Error":{"Status":403', "output");
    }),
  );

  test(
    "a one-time token signs in and leaves the address",
    inTab(signedOut, async (tab) => {
      await tab.page.goto(await agent.command("ui", "-show-url", "-authenticate"));
      await tab.sees("Signed in: Bootstrap Token");
      assert.equal(tab.page.url(), `${agent.url}/ui/`);
      assert.equal(await tab.page.evaluate(() => localStorage.length + document.cookie.length), 0);
    }),
  );

  test(
    "an administrator creates a policy, a role, a token, a namespace and a pool",
    inTab(agent, async (tab) => {
      await tab.go("administration/policies");
      await tab.act("Create", "acl policy apply", { Name: "made" });
      await tab.click("Roles");
      await tab.act("Create", "acl role create", { Name: "team", "Policies,": "made" });
      await tab.click("Tokens");
      await tab.click("Create");
      for (const [label, value] of Object.entries({ Name: "robot", "Roles,": "team", Lifetime: "1h" }))
        await tab.fill(label, value);
      await tab.submit();
      await tab.sees("Show the secret ID", "dialog");
      await tab.click("Close");
      await tab.row("robot").getByRole("link").click();
      await tab.act("Edit", "acl token update", { Name: "renamed" });
      await tab.sees(/renamed\s+team\s+in \d+ min/);
      for (const section of ["Namespaces", "Node pools"]) {
        await tab.click(section);
        await tab.act("Create", "creates an empty", { Name: "fresh" });
        await tab.click("fresh");
        await tab.act("Delete", "delete fresh");
        await tab.sees("It does not exist any more");
      }
    }),
  );

  test(
    "JWT and OIDC sign in, and return to the page",
    inTab(signedOut, async (tab) => {
      const provider = await startProvider();
      tab.expectError(new RegExp(`foreign request went to ${provider.url}/authorize`));
      const configs = {
        JWT: { JWKSURL: `${provider.url}/keys`, BoundAudiences: ["drover"] },
        OIDC: {
          OIDCDiscoveryURL: provider.url,
          OIDCClientID: "drover",
          OIDCClientSecret: "shared",
          OIDCDisableUserInfo: true,
          AllowedRedirectURIs: [`${agent.url}/ui/settings/tokens`],
        },
      };
      await setRules("staff", reads("own"));
      for (const [Type, Config] of Object.entries(configs)) {
        await agent.api("acl/auth-method", {
          Name: `by-${Type}`,
          Type,
          Config,
          TokenLocality: "local",
          MaxTokenTTL: "1h",
        });
        await agent.api("acl/binding-rule", { AuthMethod: `by-${Type}`, BindType: "policy", BindName: "staff" });
      }
      await tab.go("services");
      await tab.click("Continue with by-OIDC");
      await tab.sees(/Signed in: OIDC.*own-service/s);
      await tab.go("settings/tokens");
      await tab.click("Sign out");
      await tab.fill("Token or JWT", provider.jwt());
      await tab.click("Sign in");
      await tab.sees(/Signed in: JWT.*own-huge/s);
    }),
  );
});
