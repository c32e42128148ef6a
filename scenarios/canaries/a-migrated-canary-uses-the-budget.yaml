# One plan places a canary and a replacement with the same name. The promoted canary is later
# drained without room for a successor, and a rolling restart must wait for it.
format: sim/1
name: a-migrated-canary-uses-the-budget

cluster: {servers: 1, nodes: [{count: 5}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              canary           = 2
              auto_promote     = true
              min_healthy_time = "10s"
            }
            restart { attempts = 0 }
            reschedule {
              delay          = "8s"
              delay_function = "constant"
            }
            network {
              port "http" { static = 8080 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 25s, do: exit-tasks, target: nodes, code: 1}
  - {at: 60s, do: make-ineligible, target: nodes, for: 30s}
  - {at: 61s, do: drain, target: "holder(alloc=web[0])"}
  - {at: 70s, do: restart-job, job: web}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.state.namesakes_of_one_plan_ended)"
    - "mark(probe.state.restart_awaits_budget)"
  always:
    - "mark(job.restarted) -> tasks.running(web) >= 1"
