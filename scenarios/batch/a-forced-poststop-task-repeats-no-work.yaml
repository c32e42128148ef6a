# The work of a batch job has finished, and its poststop task hangs. The wait names that task. Its
# command must end the allocation without running the work again.
format: sim/1
name: a-forced-poststop-task-repeats-no-work

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      tasks: [{name: tidy, run_for: never}]
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            task "app" { driver = "exec" }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 20s, do: end-wait, kind: stop}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  always: ["alloc.total(report) <= 1"]
  eventually: ["alloc.complete(report) == 1"]
