# The leader task ends, and the other task gets a signal during its shutdown delay. The
# event that gives the reason of its stop is older than the signal's.
format: sim/1
name: a-signal-reaches-a-task-that-waits-for-its-stop

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      tasks: [{name: app, run_for: 10s}, {name: helper, run_for: 1h}]
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            task "app" {
              driver = "exec"
              leader = true
            }
            task "helper" {
              driver         = "exec"
              shutdown_delay = "20s"
            }
          }
        }

timeline:
  - {at: 20s, do: signal-tasks, target: nodes}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time > 21s && tasks.running(report) == 1"]
