# The checks fail on the node that gets the first surge of a drain. The next surge goes to a good
# node, long before the deadline would stop the healthy instance.
format: sim/1
name: an-unhealthy-surge-is-tried-elsewhere

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            migrate {
              max_surge        = 1
              min_healthy_time = "1s"
              healthy_deadline = "10s"
            }
            update { min_healthy_time = "1s" }
            reschedule { delay = "5s" }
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
                  interval = "2s"
                  timeout  = "1s"
                }
              }
            }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2), for: 15s}
  - {at: 2s, do: make-ineligible, target: node(3), for: 25s}
  - {at: 20s, do: fail-checks, target: node(2), for: 100s}
  - {at: 20s, do: drain, target: node(1), deadline: 80s}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 30m}]

check:
  always: ["job.version(web) == 0 && deployment.successful(web) == 1 -> service.passing(web) >= 1 within 3s"]
  sometimes: ["node.allocs(2) == 1", "node.allocs(3) == 1 && node.drained(1)"]
