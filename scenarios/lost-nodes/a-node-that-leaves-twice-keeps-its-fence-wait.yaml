# A purged node returns, reports that its lost allocation still runs, and disconnects before that
# has stopped. The replacement still waits for the node, and a wait must say so.
format: sim/1
name: a-node-that-leaves-twice-keeps-its-fence-wait

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 6s
      hcl: |
        job "web" {
          group "main" {
            shutdown_delay = "2m"
            disconnect { stop_on_client_after = "3m" }
            task "app" {
              driver = "exec"
            }
          }
        }
  - job:
      at: 25s
      hcl: |
        job "cache" {
          group "main" {
            disconnect { lost_after = "10m" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 19s, do: purge-node, target: node(1)}
  - {at: 23s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 62s, do: partition, target: node(1), for: 100s}

phases: [{name: chaos, for: 170s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.unknown(cache) == 1 && alloc.lost(web) == 0 && alloc.total(web) == 1"
  eventually:
    - "alloc.running(web) == 1"
