# A task ignores its kill signal for a day, and a poststop task never ends. The operator ends the
# wait of a successor, and then the wait of a stop. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-stop

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - client: {kind: wait-operator, older_than: 40s}
  - job:
      at: 3s
      stop_time: never
      tasks: [{name: tidy, run_for: never}]
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time  = "3s"
              progress_deadline = "0s"
            }
            task "app" {
              driver       = "exec"
              kill_timeout = "24h"
            }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 12s, do: register-job, job: web}
  - {at: 20s, do: end-wait, kind: predecessor}
  - {at: 30s, do: exit-tasks, target: nodes, code: 0}
  - {at: 31s, do: stop-job, job: web, purge: true}
  - {at: 40s, do: end-wait, kind: stop}

phases: [{name: chaos, for: 45s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(remedy.predecessor) && tasks.running(web) == 1", "mark(remedy.stop)"]
  eventually: ["tasks.running(web) == 0"]
