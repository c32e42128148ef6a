# A drained instance fails, finds no room for its reschedule, and is stopped by a scale-down. Its
# later successor must not inherit that result, which would hide the wait when it fails too. The
# jump of the clocks lends the instance an attempt that the successor lacks.
format: sim/1
name: a-successor-inherits-no-failed-reschedule

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            update { min_healthy_time = "1s" }
            restart { attempts = 0 }
            reschedule {
              attempts       = 1
              interval       = "1h"
              unlimited      = false
              delay          = "5s"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: "holder(alloc=web[1])", code: 1}
  - {at: 40s, do: jump-clock, target: [leader, nodes], by: 2h, for: 50s}
  - {at: 50s, do: pause-evaluations, target: leader}
  - {at: 51s, do: drain, target: "holder(alloc=web[1])", for: 30s}
  - {at: 52s, do: exit-tasks, target: "holder(alloc=web[1])", code: 1}
  - {at: 54s, do: resume-evaluations, target: leader}
  - {at: 70s, do: scale-job, job: web, count: 1}
  - {at: 100s, do: scale-job, job: web, count: 2}
  - {at: 120s, do: exit-tasks, target: "holder(alloc=web[1])", code: 1}

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.scheduler.successor_of_failed_reschedule)"
