# The agent restarts during the splay after a template has changed. The task still gets its signal.
format: sim/1
name: a-change-signal-survives-the-agent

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
  - {at: 30s, do: change-templates, job: web, mode: signal, for: 20s}
  - {at: 30100ms, do: kill, target: nodes}

check:
  sometimes: ["mark(task.recovered) && mark(task.signalled)"]
