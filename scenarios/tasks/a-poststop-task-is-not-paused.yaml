# Nobody could resume a task of an allocation that is ending. The node refuses the pause, and does
# not run the cleanup a second time.
format: sim/1
name: a-poststop-task-is-not-paused

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      tasks: [{name: app, run_for: 5s}, {name: cleanup, run_for: 30s}]
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            task "app" { driver = "exec" }
            task "cleanup" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 20s, do: pause-tasks, target: nodes, for: 10s}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(probe.client.pause_of_poststop_refused)"]
