# A deployment fails and is collected while the replacement of its failed canary is being planned.
# The plan must not place a canary for a deployment that no longer exists.
format: sim/1
name: a-plan-does-not-join-a-collected-deployment

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 3s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              auto_revert      = true
              min_healthy_time = "10s"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "20s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 40s, do: register-job, job: web, broken: true}
  - {at: 64s, do: fail-deployment, job: web}
  - {at: 65s, do: collect-garbage}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["job.version(web) == 2 && deployment.failed(web) == 0 && alloc.failed(web) == 1"]
