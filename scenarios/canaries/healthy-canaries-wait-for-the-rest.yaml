# The quota has room for one of two canaries. The deployment outlasts its deadline, and completes
# when the quota is raised.
format: sim/1
name: healthy-canaries-wait-for-the-rest

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
              canary = 2
              auto_promote = true
            }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 800}
  - {at: 20s, do: register-job, job: web}
  - {at: 80s, do: set-quota, name: team, job: web, memory: 1000}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  always:
    - "deployment.failed(web) == 0"
  sometimes:
    - "deployment.canaries(web) == 1 && job.blocked(web) == 1"
  eventually:
    - "alloc.current(web) == 3 && deployment.successful(web) == 2"
