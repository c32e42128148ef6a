# An allocation fails just before it has lived for max_delay, and its poststop task ends just after.
# The delay starts again then, so the replacement must not wait for the first, longer delay.
format: sim/1
name: a-late-poststop-task-resets-the-reschedule-delay

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "1s" }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              delay          = "20s"
              max_delay      = "39s"
              delay_function = "exponential"
            }
            task "app" { driver = "exec" }
            task "cleanup" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 10s, do: exit-tasks, target: nodes, code: 1}
  - {at: 68s, do: exit-tasks, target: nodes, code: 1}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.failed(web) == 2 && alloc.running(web) == 1"]
