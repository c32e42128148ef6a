// A small cluster with healthy, failing and waiting work, and the address of each view of it.
import { Agent, until } from "./agent";
import { jobFile } from "./jobs";

const ACCESS_LOG = String.raw`n=0; while sleep 1; do n=$((n + 1))
printf '%s GET /products/%d \033[32m200\033[0m %dms\n' $(date +%T) $((n * 37 % 500)) $((n * 7 % 40 + 3))
[ $((n % 5)) = 0 ] && printf '%s \033[33mWARN\033[0m cache timeout for /cart\n' $(date +%T) >&2; done`;
const CRASH =
  "echo starting billing 2.4.1 >&2; echo 'fatal: password authentication failed for user billing' >&2; exit 3";

const service = (name: string, check = "") =>
  `network {\nport "http" {}\n}\nservice {\nname = "${name}"\nprovider = "nomad"\nport = "http"\ntags = ["public"]\n${check}\n}`;

export const checkout = (release: string) =>
  jobFile("checkout", { count: 2, memory: 512, update: "canary = 1", task: `env { RELEASE = "${release}" }` });

export const shopJobs = (agentHost: string) => [
  jobFile("storefront", {
    count: 3,
    memory: 1024,
    script: ACCESS_LOG,
    job: 'ui {\ndescription = "The public shop."\nlink {\nlabel = "Runbook"\nurl = "https://example.com/runbook"\n}\n}',
    group: service("storefront"),
    task: 'action "flush-cache" {\ncommand = "/bin/echo"\nargs = ["the cache is empty"]\n}',
  }),
  jobFile("gateway", {
    group: `service {\nname = "gateway"\nprovider = "nomad"\naddress = "${agentHost}"\nport = "14646"\ncheck {\ntype = "tcp"\ninterval = "2s"\ntimeout = "1s"\n}\n}`,
  }),
  jobFile("billing", {
    count: 2,
    script: CRASH,
    update: 'healthy_deadline = "30m"\n      progress_deadline = "1h"',
    group: 'restart { delay = "8m" }',
  }),
  jobFile("analytics", { memory: 900_000, update: 'progress_deadline = "1h"' }),
  jobFile("log-shipper", { job: 'type = "system"' }),
  jobFile("backup", { script: "echo saved", job: 'type = "batch"\nperiodic { crons = ["@daily"] }' }),
  checkout("1.8"),
];

export class Shop {
  readonly server = Agent.server("server-1", 1, undefined, "acl { enabled = true }");
  private readonly nodes = ["east", "east", "west"].map((datacenter, i) =>
    this.server.client(
      `worker-${i + 1}`,
      `datacenter = "${datacenter}"\nacl { enabled = true }\nclient {\nmemory_total_mb = 23552\ncpu_total_compute = 4000\n}`,
    ),
  );

  async start(): Promise<void> {
    const { server } = this;
    await server.start();
    await server.bootstrap();
    await Promise.all(this.nodes.map((node) => node.start()));
    await until("the nodes are ready", async () => (await server.rows("nodes", "state=ready")).length === 3);
    for (const hcl of shopJobs(server.host)) await server.run(hcl);
    await server.api("job/backup/periodic/force", {});
    await server.api("var/nomad/jobs/billing", { Items: { user: "billing", password: "hunter2" } });
    await server.api("acl/policy/readers", {
      Name: "readers",
      Description: "Reads jobs",
      Rules: 'namespace "*" {\n  policy = "read"\n}',
    });
    await server.jobIs("checkout", "running");
    await server.run(checkout("1.9"));
    for (const [id, state] of Object.entries({
      checkout: "waiting",
      analytics: "waiting",
      billing: "failing",
      storefront: "running",
    }))
      await server.jobIs(id, state);
  }

  remove = () => this.server.removeWith(this.nodes);

  async views(): Promise<Record<string, string>> {
    const { server } = this;
    const { ID, NodeID } = await server.allocationOf("storefront");
    const [deployment] = await server.rows("deployments", "job=checkout");
    const [evaluation] = await server.rows("evaluations", "job=analytics&state=complete");
    const [instance] = await server.rows("services", "job=gateway");
    return {
      overview: "",
      jobs: "jobs",
      "job-failing": "jobs/billing@default",
      "job-unplaced": "jobs/analytics@default",
      "job-canary": "jobs/checkout@default",
      "job-healthy": "jobs/storefront@default",
      "job-periodic": "jobs/backup@default",
      versions: "jobs/checkout@default/versions",
      logs: "jobs/storefront@default/logs",
      editor: "jobs/run",
      allocations: "allocations",
      allocation: `allocations/${ID}`,
      files: `allocations/${ID}/fs/alloc/logs`,
      waits: "waits",
      deployments: `deployments?open=${deployment?.ID}`,
      evaluations: `evaluations?open=${evaluation?.ID}`,
      services: `services?open=${instance?.ID}`,
      variables: "variables",
      variable: "variables/var/nomad/jobs/billing@default",
      "failure-points": "failure-points",
      nodes: "clients",
      map: "topology?group=Datacenter",
      node: `clients/${NodeID}`,
      "node-details": `clients/${NodeID}/details`,
      pools: "node-pools?open=default",
      volumes: "storage",
      servers: "servers",
      backups: "backups",
      quotas: "quotas",
      rebalance: "rebalance",
      namespaces: "namespaces",
      tokens: "administration/tokens",
      policies: "administration/policies?open=readers",
      account: "settings/tokens",
    };
  }
}
