# All tasks are restarted while the start of the poststop task is being stored. That task must not
# run beside the main one.
format: sim/1
name: a-restart-of-all-tasks-waits-for-a-starting-one
seed: 654881
cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
world:
  tasks: {destroy: uniform(0s..2s)}
load:
  - job:
      run_for: 1s
      hcl: |
        job "batch-2" {
          type = "batch"
          periodic {
            crons = ["0 * * * * * *"]
          }
          group "main" {
            task "cleanup" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
            task "app" {
              driver = "exec"
              template {
                data = "config"
                destination = "local/config"
              }
            }
          }
        }
timeline:
  - {round: 2, at: 1s, do: restart-tasks, target: node(2), all_tasks: true, optional: true}
  - {round: 2, at: 2s, do: kill, target: nodes, optional: true}
  - {round: 2, at: 5s, do: restart-tasks, target: node(2), all_tasks: true, optional: true}
  - {round: 2, at: 7s, do: restart-tasks, target: node(2), all_tasks: true, optional: true}
phases:
  - {name: chaos, for: 75s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 12s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.client.restart_of_all_awaits_stored_start)"]
