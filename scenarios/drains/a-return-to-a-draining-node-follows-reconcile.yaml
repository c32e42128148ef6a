# An original returns on a node that is draining and still initializing. The group keeps its
# replacement, as it does on any other node.
format: sim/1
name: a-return-to-a-draining-node-follows-reconcile

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      run_for: 2m
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect {
              lost_after = "10m"
              reconcile  = "keep_replacement"
            }
            reschedule { delay = "15s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: drain, target: "holder(alloc=report[0])", deadline: 5m}
  - {at: 21s, do: kill, target: "holder(alloc=report[0])", restart: 45s}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(report) == 1 && alloc.running(report) == 1"]
