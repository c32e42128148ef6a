# A template needs a variable that does not exist, a task is paused, and a replacement is an hour
# away. The operator ends each wait. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-start

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - client: {kind: wait-operator, older_than: 40s}
  - job:
      at: 3s
      needs_variable: nomad/jobs/web
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "3s" }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              delay          = "1h"
              delay_function = "constant"
            }
            task "app" {
              driver = "exec"
              template {
                data        = "{{ with nomadVar \"nomad/jobs/web\" }}{{ .KEY }}{{ end }}"
                destination = "local/settings"
              }
            }
          }
        }

timeline:
  - {id: variable, at: 16s, do: end-wait, kind: start}
  - {at: 25s, do: pause-tasks, target: "holder(alloc=web[0])", for: 30s}
  - {at: 30s, do: end-wait, kind: pause}
  - {at: 40s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 45s, do: end-wait, kind: reschedule}

phases: [{name: chaos, for: 55s}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.variable) || tasks.running(web) == 0"]
  sometimes:
    - "mark(remedy.start) && count(task.started) == 1 && tasks.running(web) == 1"
    - "mark(remedy.pause)"
    - "mark(remedy.reschedule)"
  eventually: ["alloc.running(web) == 1"]
