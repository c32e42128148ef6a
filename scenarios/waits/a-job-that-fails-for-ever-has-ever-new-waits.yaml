# Every attempt of this job fails, and its poststop task hangs. Each `alloc stop -force` ends one
# wait, and the next attempt begins another. The cluster has converged all the same.
format: sim/1
name: a-job-that-fails-for-ever-has-ever-new-waits

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - client: {kind: wait-operator, rate: 1/5s, older_than: 20s}
  - job:
      at: 3s
      may_wait: true
      tasks: [{name: app, run_for: 1s, exit_code: 1}, {name: tidy, run_for: never}]
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            count = 2
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              attempts       = 0
              unlimited      = true
              delay          = "5s"
              delay_function = "constant"
            }
            task "app" { driver = "exec" }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["mark(remedy.stop)"]
