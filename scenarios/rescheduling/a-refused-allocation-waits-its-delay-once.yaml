# A node with a full disk refuses an allocation, so its failure has no date. Its replacement then
# finds no room. From then on it waits for room, and not for its delay again.
format: sim/1
name: a-refused-allocation-waits-its-delay-once

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update { max_parallel = 0 }
            reschedule {
              delay          = "1m"
              delay_function = "constant"
            }
            network {
              port "http" { static = 80 }
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 19s, do: fill-disk, target: nodes, for: 10s}
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 60s, do: make-ineligible, target: nodes}
  - {at: 90s, do: make-eligible, target: nodes}

phases: [{name: chaos, for: 200s}, {name: liveness, converge: 10m}]

check:
  always: ["time < 95s || job.blocked(web) == 1"]
