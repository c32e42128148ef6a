# The agent restarts during the shutdown delay of a rolling restart, and must not cut it short.
format: sim/1
name: a-rolling-restart-keeps-its-shutdown-delay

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
              shutdown_delay = "10s"
            }
          }
        }

timeline:
  - {at: 30s, do: restart-job, job: web}
  - {at: 33s, do: kill, target: nodes}

check:
  sometimes: ["mark(task.recovered) && count(task.stopped) == 0"]
