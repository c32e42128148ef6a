# A version only raises the count. Its instances fail without an attempt left, so the job is
# reverted. The revert must replace the failed instance, whose quota is kept for that.
format: sim/1
name: a-revert-replaces-a-failure-of-the-same-tasks

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            restart { attempts = 0 }
            reschedule {
              attempts  = 1
              interval  = "1h"
              unlimited = false
              delay     = "5s"
            }
            update {
              min_healthy_time = "20s"
              auto_revert      = true
            }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 40s, do: scale-job, job: web, count: 2}
  - {at: 45s, do: exit-tasks, target: node(1), code: 1}
  - {at: 56s, do: pause-evaluations, target: leader}
  - {at: 58s, do: exit-tasks, target: node(1), code: 1}
  - {at: 62s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 110s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 2"
  eventually:
    - "alloc.running(web) == 1"
