# A healthy canary fails while its reschedule attempts are used up, so it is never replaced. The
# deployment must fail at its progress deadline, although the attempts' interval is over by then.
format: sim/1
name: a-deployment-fails-whose-attempts-ran-out-earlier
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            update {
              canary            = 1
              auto_promote      = true
              min_healthy_time  = "5s"
              healthy_deadline  = "30s"
              progress_deadline = "1m"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              unlimited      = false
              attempts       = 1
              interval       = "30s"
              delay          = "5s"
              delay_function = "constant"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 22s, do: exit-tasks, target: nodes, code: 1}
  - {at: 29s, do: pause-deployment, job: web}
  - {at: 36s, do: exit-tasks, target: nodes, code: 1}
  - {at: 40s, do: resume-deployment, job: web}

phases:
  - {name: chaos, for: 45s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "deployment.failed(web) == 1"
