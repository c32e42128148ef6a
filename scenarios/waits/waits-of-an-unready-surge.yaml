# A drain starts a replacement first, and its checks fail. The operator stops the old
# allocation. `sim explore` branches from each state.
format: sim/1
name: waits-of-an-unready-surge

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 5s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "1s" }
            migrate {
              min_healthy_time = "1s"
              max_surge        = 1
            }
            network {
              port "http" {}
            }
            task "app" {
              driver = "exec"
              service {
                name     = "web"
                provider = "nomad"
                port     = "http"
                check {
                  type     = "tcp"
                  interval = "3s"
                  timeout  = "1s"
                }
              }
            }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 14s, do: fail-checks, target: node(2), for: 40s}
  - {at: 15s, do: drain, target: node(1), for: 35s}
  - {at: 25s, do: end-wait, kind: surge}

phases: [{name: chaos, for: 55s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["mark(remedy.surge)"]
  eventually: ["alloc.running(web) == 1"]
