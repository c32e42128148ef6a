# A task starts while its agent is down, and the allocation's records are damaged. The agent must
# still find the task's driver, and stop the task.
format: sim/1
name: a-quarantine-stops-an-unconfirmed-task

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {start: 10s}}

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
  - {at: 10s, do: kill, target: nodes, restart: 8s}
  - {at: 16000ms, do: rot, target: nodes}
  - {at: 16100ms, do: rot, target: nodes}
  - {at: 16200ms, do: rot, target: nodes}
  - {at: 16300ms, do: rot, target: nodes}

check:
  sometimes: ["mark(task.stopped) && alloc.failed(web) == 1"]
