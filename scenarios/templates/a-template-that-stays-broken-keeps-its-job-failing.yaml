# Nobody mends a broken template, so `check_restart` fails each replacement. The cluster still counts
# as converged while the failed allocations wait for their next attempt.
format: sim/1
name: a-template-that-stays-broken-keeps-its-job-failing

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 3
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              unlimited      = true
              delay          = "2m"
              delay_function = "constant"
            }
            network {
              port "http" {}
            }
            service {
              name     = "web"
              provider = "nomad"
              port     = "http"
              check {
                type     = "tcp"
                interval = "3s"
                timeout  = "1s"
                check_restart {
                  limit = 1
                  grace = "1s"
                }
              }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: change-templates, job: web, broken: true, for: 60s}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["alloc.failed(web) >= 3"]
