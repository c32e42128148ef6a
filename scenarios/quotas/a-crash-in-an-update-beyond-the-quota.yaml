# A new version needs more than the quota has. An instance that crashes returns in the old version,
# and the update goes on when the quota is raised after its deadline.
format: sim/1
name: a-crash-in-an-update-beyond-the-quota

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              delay = "5s"
              delay_function = "constant"
            }
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 20s, do: register-job, job: web, change: memory}
  - {at: 22s, do: exit-tasks, target: nodes, code: 1}
  - {at: 90s, do: set-quota, name: team, job: web, memory: 3000}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.failed(web) == 2 && alloc.outdated(web) == 2 && deployment.failed(web) == 0"
    - "deployment.failed(web) == 1"
  eventually:
    - "alloc.current(web) == 2 && job.stable(web) == 2"
