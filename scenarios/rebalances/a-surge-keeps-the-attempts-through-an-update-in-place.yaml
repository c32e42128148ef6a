# One plan updates a rescheduled allocation in place and starts its surge for a drain. The surge must
# inherit the reschedule attempts.
format: sim/1
name: a-surge-keeps-the-attempts-through-an-update-in-place

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 1s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time = "1s"
            }
            migrate {
              max_surge        = 1
              min_healthy_time = "1s"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              delay = "5s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 50s, do: drain, target: "holder(alloc=web[0])", for: 30s}
  - {at: 50s, do: register-job, job: web, in_place: true}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(allocation.surged)"]
