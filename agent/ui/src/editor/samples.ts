// Job files to start from. They need neither containers nor a network.

const task = (script: string) => `    task "main" {
      # raw_exec has no isolation, and only dev agents allow it by default.
      # On other agents, write "exec".
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "${script}"]
      }

      resources {
        cpu    = 100 # MHz
        memory = 64  # MiB
      }
    }`;

export const SAMPLES: Record<string, string> = {
  service: `job "hello" {
  group "web" {
    count = 1

    update {
      min_healthy_time = "3s"
    }

${task("while date; do echo hello; sleep 2; done")}
  }
}
`,
  periodic: `job "report" {
  type = "batch"

  periodic {
    crons = ["*/5 * * * *"]
  }

  group "report" {
${task("df -h")}
  }
}
`,
  parameterized: `job "greet" {
  type = "batch"

  parameterized {
    meta_required = ["name"]
  }

  group "greet" {
${task("echo hello, $NOMAD_META_name")}
  }
}
`,
};
