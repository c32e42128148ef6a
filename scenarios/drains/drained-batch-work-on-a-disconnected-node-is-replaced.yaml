# A drain reaches its deadline while the node is disconnected, and before its batch work has been
# replaced. The replacement must not wait for `lost_after`, and must survive the node's return.
format: sim/1
name: drained-batch-work-on-a-disconnected-node-is-replaced

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      run_for: 2m
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect { lost_after = "10m" }
            reschedule { delay = "15s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: partition, target: "holder(alloc=report[0])", for: 50s}
  - {at: 30s, do: drain, target: "holder(alloc=report[0])", deadline: 1s}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(report) == 1 && alloc.running(report) == 1"]
