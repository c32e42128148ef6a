# A node with batch work is drained and then cut off. The work is replaced, and the node returns.
# `sim explore` branches from each state of this wait.
format: sim/1
name: waits-of-batch-work

cluster: {servers: 1, nodes: [{count: 3}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      run_for: 70s
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            count = 2
            disconnect {
              lost_after = "90s"
              reconcile  = "keep_replacement"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 12s, do: drain, target: "holder(alloc=report[0])", deadline: 5m}
  - {at: 15s, do: partition, target: "holder(alloc=report[0])", for: 30s}

phases: [{name: chaos, for: 65s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.unknown(report) >= 1 && alloc.running(report) == 2"
    - "alloc.complete(report) >= 2"
