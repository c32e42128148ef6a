# A job needs more than its quota allows, and the operator raises the limit. `sim explore` branches
# from each state.
format: sim/1
name: waits-of-a-quota

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 15s, do: end-wait, kind: quota}

phases: [{name: chaos, for: 25s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(remedy.quota)"]
  eventually: ["alloc.running(web) == 3"]
