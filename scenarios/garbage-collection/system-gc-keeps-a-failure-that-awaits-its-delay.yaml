# An allocation fails long after its last reschedule, so it has an attempt left. `system gc` must keep
# it during the delay.
format: sim/1
name: system-gc-keeps-a-failure-that-awaits-its-delay

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              attempts       = 1
              interval       = "1m"
              unlimited      = false
              delay          = "30s"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 120s, do: exit-tasks, target: nodes, code: 1}
  - {at: 122s, do: collect-garbage}

phases: [{name: chaos, for: 160s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(garbage.collected) && alloc.failed(web) == 1 && alloc.running(web) == 0"]
