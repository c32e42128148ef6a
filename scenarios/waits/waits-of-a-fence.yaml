# A node is cut off. One job must never run twice, and the other is not to be replaced. The operator
# ends both waits. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-fence

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 5s
      hcl: |
        job "db" {
          group "main" {
            update { min_healthy_time = "1s" }
            disconnect { stop_on_client_after = "5m" }
            task "app" { driver = "exec" }
          }
        }
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "1s" }
            disconnect {
              lost_after = "10m"
              replace    = false
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(2), for: 8s}
  - {at: 12s, do: partition, target: node(1), for: 60s}
  - {at: 45s, do: end-wait, kind: disconnect}
  - {at: 50s, do: end-wait, kind: fence}

phases: [{name: chaos, for: 75s}, {name: liveness, converge: 20m}]

check:
  always: ["tasks.running(db) <= 1"]
  sometimes:
    - "mark(remedy.disconnect) && tasks.running(web) == 2"
    - "mark(remedy.fence) && mark(node.lost) && tasks.running(db) == 1"
