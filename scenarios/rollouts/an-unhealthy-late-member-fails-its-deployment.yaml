# A deployment resumes for one missing instance. The other instance crashes, and its replacement
# joins the deployment but stays unhealthy. The deployment must not succeed.
format: sim/1
name: an-unhealthy-late-member-fails-its-deployment

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            restart { attempts = 0 }
            reschedule { delay = "5s" }
            update {
              min_healthy_time  = "5s"
              healthy_deadline  = "15s"
              progress_deadline = "30s"
            }
            network {
              port "http" {}
            }
            task "app" {
              driver = "exec"
              service {
                provider = "nomad"
                port     = "http"
                check {
                  type     = "tcp"
                  interval = "1s"
                  timeout  = "1s"
                }
              }
            }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(2), for: 57s}
  - {at: 61s, do: exit-tasks, target: node(1), code: 1}
  - {at: 62s, do: fail-checks, target: node(1), for: 60s}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 10m}]

check:
  always:
    - "deployment.successful(web) == 0"
  sometimes:
    - "deployment.failed(web) == 1 && deployment.healthy(web) == 1 && deployment.unhealthy(web) == 1"
