# The agent restarts while check_restart stops a task. The restart block still applies.
format: sim/1
name: a-check-restart-counts-after-an-agent-restart

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              service {
                provider = "nomad"
                port = "80"
                check {
                  type = "tcp"
                  interval = "2s"
                  timeout = "1s"
                  check_restart {
                    limit = 1
                  }
                }
              }
            }
          }
        }

timeline:
  - {at: 30s, do: fail-checks, target: nodes, for: 3s}
  - {at: 33s, do: kill, target: nodes}

check:
  sometimes: ["mark(task.recovered) && count(task.stopped) == 0 && mark(task.check.failed)"]
