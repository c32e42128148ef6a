# A node reboots and loses all tasks. The restart delays would start them in the reverse order, but
# the main task must wait for its prestart sidecar, and the poststart sidecar for the main task.
format: sim/1
name: a-reboot-keeps-the-order-of-tasks

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook    = "prestart"
                sidecar = true
              }
              restart { delay = "20s" }
            }
            task "app" {
              driver = "exec"
              restart { delay = "10s" }
            }
            task "logs" {
              driver = "exec"
              lifecycle {
                hook    = "poststart"
                sidecar = true
              }
              restart { delay = "1s" }
            }
          }
        }

timeline:
  - {at: 30s, do: crash, target: nodes, restart: 1s}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(task.recovery_failed)"]
