# The replacement of an unknown allocation fails and has no attempt left. The unknown allocation
# does not make the group complete, so the failure must have a wait.
format: sim/1
name: a-failed-replacement-of-an-unknown-instance-has-a-wait

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            restart { attempts = 0 }
            reschedule {
              attempts  = 1
              interval  = "1h"
              unlimited = false
              delay     = "5s"
            }
            disconnect { lost_after = "5m" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: partition, target: "holder(alloc=web[0])", for: 120s}
  - {at: 80s, do: exit-tasks, target: nodes, code: 1}

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.unknown(web) == 1 && alloc.failed(web) == 1"
