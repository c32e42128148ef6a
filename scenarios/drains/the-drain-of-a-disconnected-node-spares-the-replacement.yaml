# Batch work has been replaced while its node is disconnected, and a drain then stops the original.
# The original has not done the work, so the replacement must keep running.
format: sim/1
name: the-drain-of-a-disconnected-node-spares-the-replacement

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 5s
      run_for: 3m
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect {
              lost_after = "10m"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 20s, do: partition, target: node(1), for: 100s}
  - {at: 60s, do: drain, target: node(1), deadline: 1s}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(report) == 1 && alloc.running(report) == 1"]
