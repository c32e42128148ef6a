# A drain's deadline stops batch work, whose replacement then waits for its reschedule delay. The
# command of that wait must replace it now, although the allocation has an order to stop.
format: sim/1
name: a-forced-reschedule-covers-work-that-a-drain-has-stopped

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      run_for: 60s
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            reschedule {
              attempts       = 1
              interval       = "24h"
              delay          = "1h"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: drain, target: "holder(alloc=report[0])", deadline: 0s}
  - {at: 20s, do: end-wait, kind: reschedule}

phases: [{name: chaos, for: 25s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.reschedule)"]
