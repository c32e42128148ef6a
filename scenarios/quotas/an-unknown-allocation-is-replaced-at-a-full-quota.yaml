# The replacement of a disconnected allocation counts once with it, so a full quota lets it start.
format: sim/1
name: an-unknown-allocation-is-replaced-at-a-full-quota

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            disconnect { lost_after = "10m" }
            reschedule {
              delay = "5s"
              delay_function = "constant"
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }
  - job:
      at: 12s
      may_wait: true
      hcl: |
        job "toy" {
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            task "app" {
              driver = "exec"
              resources { memory = 100 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 300}
  - {at: 20s, do: partition, target: "holder(alloc=web[0])", for: 90s}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 10m}]

check:
  always:
    - "alloc.total(toy) == 0"
  sometimes:
    - "alloc.unknown(web) == 1 && alloc.running(web) == 1"
  eventually:
    - "tasks.running(web) == 1"
