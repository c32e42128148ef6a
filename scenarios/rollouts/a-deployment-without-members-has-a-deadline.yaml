# While an update in place is planned, the allocation fails for good and its node becomes ineligible.
# The deployment gets no member, and must still end at its progress deadline.
format: sim/1
name: a-deployment-without-members-has-a-deadline

cluster: {servers: 1, nodes: [{count: 1}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time  = "1s"
              healthy_deadline  = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              attempts  = 0
              unlimited = false
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web, in_place: true}
  - {at: 21s, do: exit-tasks, target: nodes, code: 1}
  - {at: 21020ms, do: make-ineligible, target: nodes}

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["alloc.failed(web) == 1 && deployment.running(web) == 1"]
