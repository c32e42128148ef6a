# A failed allocation finds no room for its replacement. The leader's clock is then set back, so the
# replacement is an hour away again. That delay must have a wait, and the wait's command must work.
format: sim/1
name: a-delayed-replacement-has-a-wait-after-a-lack-of-room

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              delay          = "1h"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: jump-clock, target: leader, by: 1h, for: 15s}
  - {at: 21s, do: make-ineligible, target: node(1), for: 20s}
  - {at: 25s, do: exit-tasks, target: node(1), code: 1}
  - {at: 70s, do: end-wait, kind: reschedule}

phases: [{name: chaos, for: 75s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.reschedule)"]
  eventually: ["alloc.running(web) == 1"]
