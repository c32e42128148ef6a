# Each attempt of a poststop task outlasts the interval of its restart block, so its count would
# start again for ever. Once the allocation must end, no new interval begins.
format: sim/1
name: a-slow-poststop-task-runs-out-of-attempts

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      tasks: [{name: tidy, run_for: 6s, exit_code: 1}]
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 1
              interval = "5s"
              delay    = "1s"
              mode     = "fail"
            }
            task "app" { driver = "exec" }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 30m}]

check:
  always: ["alloc.pending(web) == 0 within 25s"]
  sometimes: ["alloc.failed(web) == 1 && alloc.current(web) == 1"]
