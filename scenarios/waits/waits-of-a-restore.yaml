# A restore drops the allocation that runs now, and its node is cut off. The next copy waits for
# that node's confirmation until the operator fences it. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-restore

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "db" {
          group "main" {
            update { min_healthy_time = "1s" }
            disconnect { stop_on_client_after = "5m" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 11s, do: drain, target: "holder(alloc=db[0])", for: 5s}
  - {at: 20s, do: partition, target: "holder(alloc=db[0])", for: 40s}
  - {at: 21s, do: restore-snapshot}
  - {at: 35s, do: end-wait, kind: restore}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 20m}]

check:
  always: ["tasks.running(db) <= 1"]
  sometimes: ["mark(remedy.restore)"]
  eventually: ["tasks.running(db) == 1"]
