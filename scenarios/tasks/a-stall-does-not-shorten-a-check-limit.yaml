# The agent freezes after the first failed probe. The missed probes do not count as failures.
format: sim/1
name: a-stall-does-not-shorten-a-check-limit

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
                    limit = 5
                  }
                }
              }
            }
          }
        }

timeline:
  - {at: 30s, do: fail-checks, target: nodes, for: 20s}
  - {at: 32s, do: pause, target: nodes, for: 9s}

check:
  sometimes: ["mark(node.paused) && mark(task.stopped)"]
