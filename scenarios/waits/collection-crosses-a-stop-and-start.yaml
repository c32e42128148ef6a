# `system gc` removes the job between the two halves of `job stop && job start`. That is another
# request which has crossed the command, so the refusal of the second half is no fault.
format: sim/1
name: collection-crosses-a-stop-and-start
seed: 179799066
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: 1
  nodes: [{count: 4, cpu: 2}]
  knobs: {}
load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 15s}}
  - job:
      tasks: [{name: init, run_for: 1s, exit_code: 1}, {name: proxy, stop_time: 5s}]
      may_wait: true
      hcl: |
        job "web" {
          type = "system"
          group "main" {
            update {
              progress_deadline = "0s"
            }
            restart {
              attempts = 1
              delay = "3s"
            }
            network {
              port "http" {
              }
            }
            task "init" {
              driver = "exec"
            }
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
                sidecar = true
              }
            }
          }
        }
timeline:
  - {at: 60062ms, do: collect-garbage, optional: true}
phases:
  - {name: chaos, for: 131s}
  - {name: liveness, converge: 90m}
check:
  sometimes: ["mark(garbage.collected) && !job.exists(web)"]
