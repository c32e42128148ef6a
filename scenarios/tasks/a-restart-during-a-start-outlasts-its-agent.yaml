# All tasks are restarted while one of them is being started, and then the agent restarts. The
# prestart task still waits until the others have ended.
format: sim/1
name: a-restart-during-a-start-outlasts-its-agent

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 3s, stop: 4s}}

load:
  - job:
      at: 3s
      tasks: [{name: init, run_for: 1s}, {name: announce, run_for: 20s}]
      hcl: |
        job "web" {
          group "main" {
            task "init" {
              driver = "exec"
              lifecycle { hook = "prestart" }
            }
            task "app" { driver = "exec" }
            task "announce" {
              driver = "exec"
              lifecycle { hook = "poststart" }
            }
          }
        }

timeline:
  - {at: 11s, do: restart-tasks, target: nodes, all_tasks: true}
  - {at: 12s, do: kill, target: nodes, restart: 100ms}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(probe.client.start_uncertain_after_restart)", "mark(probe.client.restart_during_start)"]
