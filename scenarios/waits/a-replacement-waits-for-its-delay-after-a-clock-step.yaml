# The leader's clock jumps ahead, and two replacements are tried early and find no node. With the
# right time they wait for their delays again, and share one evaluation. Each shows its wait.
format: sim/1
name: a-replacement-waits-for-its-delay-after-a-clock-step

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          update { max_parallel = 0 }
          group "first" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "3m" }
            task "app" { driver = "exec" }
          }
          group "second" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "4m" }
            task "app" { driver = "exec" }
          }
          group "large" {
            task "app" {
              driver = "exec"
              resources { memory = 900000 }
            }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 25s, do: make-ineligible, target: nodes}
  - {at: 30s, do: jump-clock, target: servers, by: 24h, for: 3s}
  - {at: 31s, do: scale-job, job: web, count: 1}
  - {at: 40s, do: make-eligible, target: nodes}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["time > 90s && alloc.failed(web) == 2 && alloc.running(web) == 0"]
