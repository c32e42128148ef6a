# The only node has room for one surge. That surge stays unhealthy, and its replacement must get the
# same room.
format: sim/1
name: an-unhealthy-surge-leaves-its-room-to-the-next

cluster: {servers: 1, nodes: [{count: 1, mem: 4GiB}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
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
              resources { memory = 1500 }
            }
          }
        }

timeline:
  - {at: 20s, do: fail-checks, target: node(1), for: 20s}
  - {at: 21s, do: register-job, job: web}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 10m}]

check:
  always:
    - "deployment.failed(web) == 0"
  sometimes:
    - "deployment.unhealthy(web) == 1"
  eventually:
    - "alloc.current(web) == 1"
