# A node with a full disk refuses an allocation, so its failure has no date. Its replacement then
# finds no room. It starts as soon as there is some, also if the clock has been set back since.
format: sim/1
name: a-refused-allocation-is-replaced-after-a-clock-step

cluster: {servers: 1, nodes: [{count: 2}]}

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
  - {at: 2s, do: make-ineligible, target: node(2)}
  - {at: 19s, do: fill-disk, target: nodes, for: 10s}
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 60s, do: make-ineligible, target: nodes}
  - {at: 85s, do: jump-clock, target: servers, by: -24h, for: 60s}
  - {at: 90s, do: make-eligible, target: nodes}

phases: [{name: chaos, for: 200s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time > 90s && time < 95s && alloc.running(web) >= 1"]
