# An allocation fails and is replaced, and its poststop task never ends. The servers count it as
# ended, but a wait must still name the command that kills that task.
format: sim/1
name: the-poststop-task-of-a-failed-allocation-has-a-wait

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      tasks: [{name: tidy, run_for: never}]
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 0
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
  - {at: 20s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 60s, do: end-wait, kind: stop}

phases: [{name: chaos, for: 65s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.stop)"]
  eventually: ["tasks.running(web) == 1 && alloc.running(web) == 1"]
