# The allocation of a system job fails, and its node is made ineligible. No command can replace it
# there, so no wait may name one.
format: sim/1
name: a-failed-system-allocation-awaits-no-ineligible-node

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: make-ineligible, target: node(2), for: 70s}
  - {at: 22s, do: exit-tasks, target: node(2), code: 1}
  - {at: 25s, do: end-wait, kind: reschedule, optional: true}

phases: [{name: chaos, for: 95s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["alloc.failed(logs) == 1 && alloc.running(logs) == 1"]
  eventually: ["alloc.running(logs) == 2"]
