# A leader whose clock is a day ahead dates a failure in the future, and the replacement fits nowhere.
# The job has a blocked evaluation, so the cluster counts as converged.
format: sim/1
name: a-failure-dated-ahead-waits-for-room
seed: 521984
budget:
  sim: 7200s
cluster:
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 4}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
load:
  - job:
      at: 13s
      may_wait: true
      hcl: |
        job "service-2" {
          group "main" {
            count = 3
            restart {
              delay = "4s"
            }
            reschedule {
              delay = "5s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 1500
              }
            }
          }
        }
timeline:
  - {round: 2, at: 12s, do: drain, target: node(1), deadline: 49s, optional: true}
  - {round: 3, at: 6s, do: jump-clock, target: leader, by: 24h, for: 31s, optional: true}
  - {round: 3, at: 8s, do: fill-disk, target: node(rack=r1), for: 6s, optional: true}
  - {round: 3, at: 9s, do: exit-tasks, target: nodes, code: 0, optional: true}
phases:
  - {name: chaos, for: 36s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 47s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 37s}
  - {name: liveness, converge: 15m}
