// Builds job files.

interface Parts {
  script?: string;
  count?: number;
  memory?: number;
  /** Further HCL in these blocks. */
  job?: string;
  group?: string;
  task?: string;
  update?: string;
}

export function jobFile(id: string, parts: Parts = {}): string {
  const { script = "exec sleep 3600", count = 1, memory = 64, job = "", group = "", task = "", update = "" } = parts;
  const rollout = job.includes("batch") ? "" : `update {\n      min_healthy_time = "500ms"\n      ${update}\n    }`;
  return `job ${JSON.stringify(id)} {
  ${job}
  group "app" {
    count = ${count}
    ${rollout}
    ${group}
    task "server" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", ${JSON.stringify(script)}]
      }
      resources {
        cpu    = 100
        memory = ${memory}
      }
      ${task}
    }
  }
}
`.replace(/^ +\n/gm, "");
}
