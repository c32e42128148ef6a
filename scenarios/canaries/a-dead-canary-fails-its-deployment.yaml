# Only one of two canaries fits. It fails after it was healthy, and has no reschedule attempt. The
# other one takes its place, so both were healthy but no promotion can follow. The deployment must end.
format: sim/1
name: a-dead-canary-fails-its-deployment

cluster: {nodes: [{count: 3}]}

load:
  - job:
      at: 5s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              canary = 2
              auto_promote = true
              min_healthy_time = "2s"
              healthy_deadline = "20s"
              progress_deadline = "30s"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 0
              unlimited = false
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 3000
              }
            }
          }
        }

timeline:
  - {at: 4s, do: make-ineligible, target: node(3)}
  - {at: 15s, do: make-eligible, target: node(3)}
  - {at: 20s, do: register-job, job: web}
  - {at: 30s, do: exit-tasks, target: node(3)}
