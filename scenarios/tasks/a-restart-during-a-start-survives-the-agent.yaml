# An operator restarts a task that is still starting, and the agent restarts during the stop. The
# exit is no failure.
format: sim/1
name: a-restart-during-a-start-survives-the-agent

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {start: 10s, stop: 20s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 8s, do: restart-tasks, target: nodes, task: app}
  - {at: 17s, do: kill, target: nodes}

check:
  sometimes: ["mark(task.recovered) && count(task.stopped) == 0"]
