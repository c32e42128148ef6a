# A drain moves two instances one at a time, and each is slow to stop. `sim explore` branches from
# each state of this wait.
format: sim/1
name: waits-of-a-drain

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            shutdown_delay = "4s"
            update { min_healthy_time = "3s" }
            migrate { min_healthy_time = "3s" }
            network {
              port "http" { static = 80 }
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 12s, do: drain, target: ["holder(alloc=web[0])", "holder(alloc=web[1])"], for: 25s}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "nodes.draining == 1 && job.blocked(web) == 1"
  eventually:
    - "alloc.running(web) == 2"
