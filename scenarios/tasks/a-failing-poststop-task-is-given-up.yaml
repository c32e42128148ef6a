# A poststop task fails for ever, and its restart block would delay it for an hour after each
# attempt. The node gives it up, so the next run of the job starts.
format: sim/1
name: a-failing-poststop-task-is-given-up

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      tasks: [{name: tidy, run_for: 1s, exit_code: 1}]
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 1
              interval = "1h"
              delay    = "2s"
              mode     = "delay"
            }
            task "app" { driver = "exec" }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 20s, do: stop-job, job: web}
  - {at: 22s, do: register-job, job: web}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 30m}]

check:
  always: ["alloc.pending(web) == 0 within 15s"]
  sometimes: ["alloc.failed(web) == 1 && alloc.running(web) == 1"]
