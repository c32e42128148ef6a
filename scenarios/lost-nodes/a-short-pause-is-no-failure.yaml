# A pause ends, and the agent restarts, before the task has exited. The exit is no failure.
format: sim/1
name: a-short-pause-is-no-failure

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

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
  - {at: 30s, do: pause-tasks, target: nodes, for: 1s}
  - {at: 32s, do: kill, target: nodes}

check:
  sometimes: ["mark(task.recovered) && count(task.stopped) == 0"]
