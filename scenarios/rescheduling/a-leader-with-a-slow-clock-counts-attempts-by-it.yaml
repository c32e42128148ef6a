# The leader's clock is a day behind when an allocation fails. By that clock no reschedule attempt
# is left. The decision is final, although a dry run with the right time would place the allocation.
format: sim/1
name: a-leader-with-a-slow-clock-counts-attempts-by-it
seed: 616809
budget:
  sim: 7200s
  events: 20000000

cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]

load:
  - job:
      at: 14s
      may_wait: true
      run_for: 4s
      hcl: |
        job "batch-2" {
          type = "batch"
          periodic {
            crons = ["0 * * * * * *"]
          }
          group "other" {
            restart {
              delay = "1s"
            }
            reschedule {
              attempts = 2
            }
            task "app" {
              driver = "docker"
            }
          }
        }
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "service-3" {
          group "main" {
            count = 4
            task "app" {
              driver = "docker"
              resources {
                cores = 1
              }
            }
          }
        }

timeline:
  - {round: 1, at: 32s, do: jump-clock, target: leader, by: 24h, for: 68s, optional: true}
  - {round: 1, at: 33s, do: restart-engine, target: node(2), for: 50s, optional: true}
  - {round: 1, at: 34s, do: jump-clock, target: leader, by: -24h, for: 64s, optional: true}
  - {round: 1, at: 34s, do: jump-clock, target: leader, by: 24h, for: 36s, optional: true}
  - {round: 1, at: 44s, do: jump-clock, target: leader, by: -24h, for: 68s, optional: true}

phases:
  - {name: chaos, for: 112s}
  - {name: liveness, converge: 15m}

check:
  sometimes: ["mark(probe.model.attempts_differ_by_clock)"]
