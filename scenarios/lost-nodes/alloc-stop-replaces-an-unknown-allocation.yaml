# With replace = false, an allocation waits for its disconnected node. An operator who stops it gets
# a replacement.
format: sim/1
name: alloc-stop-replaces-an-unknown-allocation

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "1s" }
            disconnect {
              lost_after = "1h"
              replace    = false
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 20s, do: partition, target: node(1), for: 120s}
  - {at: 80s, do: stop-allocations, target: node(1)}

phases: [{name: chaos, for: 160s}, {name: liveness, converge: 30m}]

check:
  sometimes: ["alloc.unknown(web) == 1", "alloc.lost(web) == 1 && tasks.running(web) == 2"]
