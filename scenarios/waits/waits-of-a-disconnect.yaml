# A node is cut off. Its instance is replaced, and taken back when the node returns. `sim explore`
# branches from each state of this wait.
format: sim/1
name: waits-of-a-disconnect

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update { min_healthy_time = "3s" }
            disconnect {
              lost_after = "90s"
              reconcile = "keep_original"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 12s, do: partition, target: "holder(alloc=web[0])", for: 50s}

phases: [{name: chaos, for: 85s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.unknown(web) == 1 && alloc.running(web) == 2"
    - "mark(allocation.returned)"
  eventually:
    - "alloc.running(web) == 2"
