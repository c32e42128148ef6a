# The agent restarts while the main task stops for a restart of all tasks. The prestart task still
# waits for its end: the node has no room for both.
format: sim/1
name: a-restart-of-all-tasks-outlasts-its-agent

cluster: {servers: 1, nodes: [{count: 1, cpu: 1}]}
world: {tasks: {stop: 4s}}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            task "init" {
              driver = "exec"
              lifecycle { hook = "prestart" }
              resources { cpu = 600 }
            }
            task "app" {
              driver = "exec"
              resources { cpu = 600 }
            }
          }
        }

timeline:
  - {at: 30s, do: restart-tasks, target: nodes, all_tasks: true}
  - {at: 31s, do: kill, target: nodes, restart: 100ms}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(task.recovered)"]
