# A rollback's canary fails before it gets a verdict, and may not be rescheduled. An allocation that
# was updated in place is healthy, but must not keep the deployment running past its deadline.
format: sim/1
name: a-dead-canary-ends-its-deployment
seed: 636254
budget:
  sim: 7200s
  events: 20000000
cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
  knobs: {}
world:
  tasks: {start: uniform(5ms..1229ms)}
load:
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "service-1" {
          group "main" {
            update {
              canary = 1
              auto_promote = true
              auto_revert = true
              min_healthy_time = "4s"
            }
            reschedule {
              unlimited = false
            }
            task "app" {
              driver = "docker"
            }
          }
        }
timeline:
  - {round: 1, at: 22s, do: register-job, job: service-1, count: 4, optional: true}
  - {round: 2, at: 9s, do: register-job, job: service-1, optional: true}
  - {round: 2, at: 18s, do: fill-disk, target: nodes, for: 1s, optional: true}
phases:
  - {name: chaos, for: 35s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 19s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.control.dead_canary_beside_healthy_member)"]
