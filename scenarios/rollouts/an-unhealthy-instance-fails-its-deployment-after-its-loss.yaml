# An instance becomes unhealthy without an attempt left, and its node is purged before the
# deployment is judged. The deployment fails for good, although it also lacks room.
format: sim/1
name: an-unhealthy-instance-fails-its-deployment-after-its-loss

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            reschedule {
              attempts  = 0
              unlimited = false
            }
            update {
              min_healthy_time  = "5s"
              healthy_deadline  = "10s"
              progress_deadline = "2m"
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
  - {at: 7s, do: fail-checks, target: node(1), for: 30s}
  - {at: 15800ms, do: pause-deployment, job: web}
  - {at: 15900ms, do: resume-deployment, job: web}
  - {at: 16200ms, do: partition, target: node(1), for: 10s}
  - {at: 16300ms, do: purge-node, target: node(1)}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.failed(web) == 1"
