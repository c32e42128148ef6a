# A node reboots while the poststop task of a stopped allocation runs. Its restart block starts it
# again.
format: sim/1
name: a-reboot-does-not-cancel-a-poststop-task

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 1s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            task "cleanup" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 30s, do: stop-job, job: web}
  - {at: 32s, do: crash, target: nodes, restart: 1s}

check:
  sometimes: ["mark(task.recovery_failed) && mark(task.completed)"]
