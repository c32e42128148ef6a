// Runs real agents. Each listens on a loopback address of its own, so tests that run in parallel share no port.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { AclToken, AllocRow, JobRow, JobView } from "@schema";
import type { Rows, Window } from "@/api/views";

export const TIMEOUT = Number(process.env.TIMEOUT ?? 90_000);
const PROGRAM = process.env.DROVER ?? "drover";
let started = 0;

/** Retries until `probe` returns something truthy. */
export async function until<T>(what: string, probe: () => Promise<T>): Promise<NonNullable<T>> {
  let last: unknown;
  for (const end = Date.now() + TIMEOUT; Date.now() < end; await sleep(100)) {
    try {
      const value = await probe();
      if (value) return value;
    } catch (error) {
      last = error;
    }
  }
  throw new Error(`timed out waiting until ${what}`, { cause: last });
}

export class Agent {
  readonly host = `127.${100 + ++started}.${(process.pid >> 8) & 255}.${process.pid & 255}`;
  readonly url = `http://${this.host}:14646`;
  readonly folder = mkdtempSync(`${tmpdir()}/drover-ui-`);
  private child?: ChildProcess;
  token = "";

  constructor(
    readonly name: string,
    config = "",
    private readonly flags = ["-dev"],
  ) {
    const addresses = ["http", "rpc", "serf"].map((port) => `${port} = "${this.host}"`).join("\n");
    writeFileSync(
      `${this.folder}/agent.hcl`,
      `name = ${JSON.stringify(name)}\nbind_addr = "${this.host}"\nadvertise {\n${addresses}\n}
      ports {\nhttp = 14646\nrpc = 14647\nserf = 14648\n}\n${config}\n`,
    );
  }

  static server(name: string, expect: number, peer?: Agent, config = ""): Agent {
    return new Agent(name, config, [
      "-server",
      `-bootstrap-expect=${expect}`,
      ...(peer ? [`-retry-join=${peer.host}:14648`] : []),
    ]);
  }

  client(name: string, config = ""): Agent {
    return new Agent(name, `plugin "raw_exec" {\nconfig { enabled = true }\n}\n${config}`, [
      "-client",
      `-servers=${this.host}:14647`,
      "-network-interface=lo",
    ]);
  }

  async start(): Promise<void> {
    const data = this.flags.includes("-dev") ? [] : [`-data-dir=${this.folder}/data`];
    this.child = spawn(PROGRAM, ["agent", ...this.flags, ...data, `-config=${this.folder}/agent.hcl`], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    let errors = "";
    this.child.stderr?.on("data", (text) => {
      errors += text;
    });
    await until(
      `${this.name} listens`,
      async () => this.child?.exitCode !== null || (await fetch(`${this.url}/ui/`)).ok,
    );
    if (this.child.exitCode !== null) throw new Error(`${this.name} did not start: ${errors}`);
    if (this.flags.includes("-dev")) await this.ready();
  }

  ready = () => until(`${this.name} is healthy`, () => this.api("agent/health"));

  /** Fails if the agent has crashed. */
  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    const child = this.child;
    this.child = undefined;
    if (child?.kill(signal)) await once(child, "exit");
    if (child?.signalCode && child.signalCode !== signal) throw new Error(`${this.name} died of ${child.signalCode}`);
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  async api<T>(path: string, body?: object, method = body ? "PUT" : "GET"): Promise<T> {
    const response = await fetch(`${this.url}/v1/${path}`, {
      method,
      body: body && JSON.stringify(body),
      headers: { "X-Nomad-Token": this.token },
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text || "null");
  }

  async command(...words: string[]): Promise<string> {
    return (
      await promisify(execFile)(PROGRAM, words, {
        env: { ...process.env, NOMAD_ADDR: this.url, NOMAD_TOKEN: this.token },
      })
    ).stdout;
  }

  async bootstrap(): Promise<void> {
    this.token = (await until("ACLs are bootstrapped", () => this.api<AclToken>("acl/bootstrap", {}))).SecretID;
  }

  async run(hcl: string, ...flags: string[]): Promise<void> {
    writeFileSync(`${this.folder}/job.hcl`, hcl);
    await this.command("job", "run", "-detach", ...flags, `${this.folder}/job.hcl`);
  }

  async rows<Name extends keyof Rows>(view: Name, query = ""): Promise<Rows[Name][]> {
    return (await this.api<Window<Rows[Name]>>(`view/${view}?namespace=*&${query}`)).Rows;
  }

  job = (id: string) => this.api<JobView>(`view/job?id=${encodeURIComponent(id)}`);

  jobIs(id: string, state: string): Promise<JobRow> {
    return until(
      `${id} is ${state}`,
      async () => (await this.rows("jobs", `id=${encodeURIComponent(id)}&state=${state}`))[0],
    );
  }

  allocationOf(job: string): Promise<AllocRow> {
    return until(
      `${job} has an allocation`,
      async () => (await this.rows("allocations", `job=${encodeURIComponent(job)}&state=running`))[0],
    );
  }

  /** Tasks outlive an agent that is not a dev agent, so their jobs are stopped first. */
  async removeWith(others: Agent[]): Promise<void> {
    try {
      await until("all tasks have stopped", async () => {
        const jobs = await this.api<{ ID: string; Namespace: string; Stop: boolean }[]>("jobs?namespace=*");
        for (const { ID, Namespace, Stop } of jobs)
          if (!Stop) await this.api(`job/${encodeURIComponent(ID)}?namespace=${Namespace}`, undefined, "DELETE");
        return (await this.rows("allocations", "state=running,pending,stopping")).length === 0;
      });
      for (const node of await this.rows("nodes")) await this.api(`client/gc?node_id=${node.ID}`, {});
    } finally {
      await Promise.all([this, ...others].map((agent) => agent.remove()));
    }
  }
}
