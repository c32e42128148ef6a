# A node is cut off twice while a poststop task runs. The servers mark its allocation as lost
# both times, and the node corrects that both times, so the task keeps its wait and its resources.
format: sim/1
name: a-stopping-task-is-reported-after-a-second-loss

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 1s
      tasks: [{name: tidy, run_for: 4m}]
      hcl: |
        job "web" {
          group "main" {
            task "app" { driver = "exec" }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 20s, do: partition, target: node(1), for: 40s}
  - {at: 25s, do: stop-job, job: web}
  - {id: again, at: 100s, do: partition, target: node(1), for: 40s}
  - {id: back, at: 180s, do: heal}

phases: [{name: chaos, for: 185s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(step.again) && alloc.lost(web) == 1"]
  always: ["mark(step.back) -> alloc.lost(web) == 0"]
