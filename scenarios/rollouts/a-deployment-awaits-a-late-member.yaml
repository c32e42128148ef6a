# A deployment begins while one allocation has no reschedule attempts left, and so expects only one
# of two. The other one is replaced later after all, and must be healthy before the deployment succeeds.
format: sim/1
name: a-deployment-awaits-a-late-member

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            update { min_healthy_time = "20s" }
            restart { attempts = 0 }
            reschedule {
              attempts  = 0
              unlimited = false
            }
            task "app" { driver = "exec" }
          }
        }
  - client: {kind: administrator, rate: 1/3s}

timeline:
  - {at: 39s, do: exit-tasks, target: node(1), code: 1}
  - {at: 40s, do: register-job, job: web, in_place: true}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.scheduler.deployment_awaits_late_member)"
