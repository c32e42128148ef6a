# The only other node is ineligible, so the old allocation runs on until the drain's deadline.
format: sim/1
name: a-surge-without-room-yields-to-the-deadline

cluster: {servers: 3, nodes: [{count: 2}]}

load:
  - job:
      at: 8s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 1
            update {
              min_healthy_time = "3s"
              max_surge = 1
            }
            migrate {
              min_healthy_time = "3s"
              max_surge = 1
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 6s, do: make-ineligible, target: node(2), for: 50s}
  - {at: 20s, do: drain, target: node(1), deadline: 20s}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.running(web) == 1 && job.blocked(web) == 1"
    - "alloc.running(web) == 0 && job.blocked(web) == 1"
  eventually:
    - "alloc.running(web) == 1"
