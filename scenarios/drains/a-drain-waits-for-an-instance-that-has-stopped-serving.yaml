# One of three instances was healthy, and its check fails now. A drain of another node must not take
# a second instance out of service.
format: sim/1
name: a-drain-waits-for-an-instance-that-has-stopped-serving

cluster: {servers: 1, nodes: [{count: 4}]}

load:
  - job:
      at: 3s
      ready_after: 5s
      hcl: |
        job "web" {
          group "main" {
            count = 3
            constraint { distinct_hosts = true }
            migrate { min_healthy_time = "1s" }
            update { min_healthy_time = "1s" }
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
  - {at: 2s, do: make-ineligible, target: node(4), for: 15s}
  - {at: 30s, do: fail-checks, target: node(1), for: 40s}
  - {at: 40s, do: drain, target: node(2)}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 30m}]

check:
  always: ["deployment.successful(web) == 1 -> service.passing(web) >= 2 within 1s"]
  sometimes: ["nodes.draining == 1 && service.passing(web) == 2 && node.allocs(2) == 1", "node.drained(2)"]
