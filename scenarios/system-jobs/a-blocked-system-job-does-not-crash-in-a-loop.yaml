# One group of a system job does not fit, and the other one crashes. Each crash wakes the blocked
# evaluation, which must not replace the allocation again and again.
format: sim/1
name: a-blocked-system-job-does-not-crash-in-a-loop

cluster: {nodes: [{count: 1, cpu: 4}]}

load:
  - job:
      at: 5s
      may_wait: true
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            restart {
              attempts = 0
              mode = "fail"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 100
              }
            }
          }
          group "other" {
            restart {
              attempts = 0
              mode = "fail"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 5000
              }
            }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: logs, broken: true}

check:
  always: ["alloc.failed(logs) <= 5"]
