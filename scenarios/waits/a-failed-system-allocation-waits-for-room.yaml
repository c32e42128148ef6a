# A system job's allocation fails, and another job takes its room. A new evaluation cannot replace
# it, so the wait for a replacement gives way to the wait for room.
format: sim/1
name: a-failed-system-allocation-waits-for-room

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            network {
              port "http" { static = 80 }
            }
            task "app" { driver = "exec" }
          }
        }
  - job:
      at: 25s
      hcl: |
        job "web" {
          group "main" {
            network {
              port "http" { static = 80 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 30s, do: end-wait, kind: reschedule}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.reschedule)"]
