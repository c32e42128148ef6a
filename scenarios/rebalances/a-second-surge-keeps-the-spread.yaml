# A surge stays unhealthy and is replaced. The old allocation must be left out of the spread once,
# and not once for each surge.
format: sim/1
name: a-second-surge-keeps-the-spread

cluster: {servers: 1, nodes: [{count: 1, datacenter: dc1}, {count: 1, datacenter: dc2}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 6
            spread { attribute = "${node.datacenter}" }
            reschedule {
              delay          = "5s"
              delay_function = "constant"
            }
            update {
              max_surge         = 1
              min_healthy_time  = "1s"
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
  - {at: 20s, do: fail-checks, target: nodes, for: 30s}
  - {at: 21s, do: register-job, job: web}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.unhealthy(web) == 2"
  eventually:
    - "alloc.current(web) == 6"
