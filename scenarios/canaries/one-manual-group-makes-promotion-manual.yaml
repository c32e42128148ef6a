# An operator promotes the only group without auto_promote. The other group waits for the
# operator too, and the cluster counts as converged.
format: sim/1
name: one-manual-group-makes-promotion-manual
seed: 616617
budget:
  sim: 7200s
  events: 20000000

cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]

load:
  - job:
      at: 4s
      may_wait: true
      ready_after: 4s
      hcl: |
        job "service-2" {
          group "main" {
            update {
              canary = 2
              min_healthy_time = "1s"
            }
            task "app" {
              driver = "exec"
            }
          }
          group "other" {
            update {
              canary = 2
              auto_promote = true
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {round: 1, at: 39s, do: register-job, job: service-2, optional: true}
  - {round: 1, at: 41s, do: promote, job: service-2, group: main, optional: true}

phases:
  - {name: chaos, for: 199s}
  - {name: liveness, converge: 15m}
