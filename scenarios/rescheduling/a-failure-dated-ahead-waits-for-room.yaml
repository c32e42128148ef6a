# Clocks that are a day ahead date a failure in the future, and the replacement fits nowhere. The job
# has a blocked evaluation, so the cluster counts as converged.
format: sim/1
name: a-failure-dated-ahead-waits-for-room

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            restart { attempts = 0 }
            reschedule {
              delay          = "15s"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: make-ineligible, target: node(1)}
  - {at: 21s, do: jump-clock, target: [leader, node(1)], by: 24h, for: 5s}
  - {at: 22s, do: exit-tasks, target: node(1), code: 1}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.scheduler.failure_dated_ahead)"
    - "job.blocked(web) == 1"
