# Two instances of batch work fail and wait for their next attempt, and the count is lowered to one.
# The new version forgets both failures, so no room stays reserved once its own instance has failed.
format: sim/1
name: a-forgotten-batch-failure-keeps-no-room

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 4s
      run_for: 5s
      exit_code: 1
      hcl: |
        job "work" {
          type = "batch"
          group "main" {
            count = 2
            restart { attempts = 0 }
            reschedule { delay = "2m" }
            task "app" {
              driver = "exec"
              resources { memory = 100 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: work, memory: 400}
  - {at: 22s, do: scale-job, job: work, count: 1}

phases: [{name: chaos, for: 200s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.failed(work) == 4"]
