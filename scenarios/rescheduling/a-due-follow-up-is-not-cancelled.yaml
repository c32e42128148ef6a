# A follow-up evaluation becomes due while a plan is computed, and waits behind a newer evaluation.
# The leader's clock is set back, so the newer one relies on it. The broker must not cancel it.
format: sim/1
name: a-due-follow-up-is-not-cancelled

cluster: {servers: 1, nodes: [{count: 1}]}

world:
  scheduler: {plan: 2s}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update { max_parallel = 0 }
            restart { attempts = 0 }
            reschedule {
              delay          = "30s"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 21s, do: exit-tasks, target: node(1), code: 1}
  - {at: 40s, do: jump-clock, target: leader, by: -10s}
  - {at: 49500ms, do: register-job, job: web, in_place: true}
  - {at: 50s, do: register-job, job: web, in_place: true}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.control.follow_up_stays_queued)"
