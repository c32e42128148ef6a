# The checks of one instance fail, so it uses the disruption budget. A rolling restart and a drain
# wait for it until the operator overrules the budget. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-budget

cluster: {servers: 1, nodes: [{count: 4}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { min_healthy_time = "1s" }
            migrate { min_healthy_time = "1s" }
            network {
              port "http" { static = 80 }
            }
            task "app" {
              driver = "exec"
              service {
                name     = "web"
                provider = "nomad"
                port     = "http"
                check {
                  type     = "tcp"
                  interval = "3s"
                  timeout  = "1s"
                }
              }
            }
          }
        }

timeline:
  - {at: 15s, do: fail-checks, target: "holder(alloc=web[0])", for: 60s}
  - {at: 22s, do: drain, target: "holder(alloc=web[1])", for: 15s}
  - {at: 28s, do: end-wait, kind: drain}
  - {at: 40s, do: restart-job, job: web}
  - {at: 50s, do: end-wait, kind: budget}

phases: [{name: chaos, for: 75s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["mark(remedy.drain)", "mark(remedy.budget)"]
  eventually: ["alloc.running(web) == 3"]
