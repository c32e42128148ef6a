# A system job changes in place while a node is disconnected. One plan must both update the node's
# allocation and record its return.
format: sim/1
name: a-system-allocation-returns-into-a-new-version

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 3s
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update {
              max_parallel = 0
            }
            disconnect {
              lost_after = "10m"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: partition, target: node(2), for: 60s}
  - {at: 60s, do: register-job, job: logs, in_place: true}

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(logs) == 1"]
