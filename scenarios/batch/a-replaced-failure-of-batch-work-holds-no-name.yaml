# A new version replaces two failures of batch work, and a lower count then stops one instance.
# A forced reschedule touches the old failures again. Neither they nor the stopped instance fill
# the count, so the remaining one keeps its quota while it waits for its replacement.
format: sim/1
name: a-replaced-failure-of-batch-work-holds-no-name

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 40s}}
  - job:
      at: 4s
      may_wait: true
      run_for: 5s
      exit_code: 1
      hcl: |
        job "work" {
          type = "batch"
          group "main" {
            count = 2
            restart { attempts = 0 }
            reschedule {
              attempts       = 3
              interval       = "1h"
              delay          = "2m"
              delay_function = "constant"
            }
            task "app" {
              driver = "exec"
              resources { memory = 100 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: work, memory: 400}
  - {at: 20s, do: register-job, job: work}
  - {at: 22s, do: scale-job, job: work, count: 1}

phases: [{name: chaos, for: 200s}, {name: liveness, converge: 30m}]

check:
  sometimes:
    - "mark(remedy.reschedule) && alloc.failed(work) > 3"
