# A restarted agent finds a task that it must kill at once, and the task exits in the same step. Its
# event still shows the kill without a timeout.
format: sim/1
name: a-task-exits-while-it-is-forced-to-stop
seed: 743864727
budget: {sim: 3h}
cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, system_cores: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
world:
  step: 9ms
  tasks: {start_fail: 5%}
load:
  - job:
      hcl: |
        job "service-1" {
          group "main" {
            task "app" {
              driver = "docker"
            }
          }
        }
  - job:
      vault: {token_ttl: 47s, token_max_ttl: 67s, lease_ttl: 35s}
      hcl: |
        job "service-2" {
          priority = 20
          group "main" {
            count = 2
            task "app" {
              driver = "exec"
              artifact {
                source = "https://example.com/app.tgz"
              }
              vault {}
            }
          }
          group "other" {
            task "cleanup" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
            task "app" {
              driver = "exec"
              artifact {
                source = "https://example.com/app.tgz"
              }
              vault {}
            }
          }
        }
timeline:
  - {round: 2, at: 1173ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 2s, do: stop-allocations, force: true, target: node(2), optional: true}
  - {round: 2, at: 1461ms, do: kill, target: nodes, optional: true}
  - {round: 2, at: 2s, do: exit-tasks, target: nodes, optional: true}
phases:
  - {name: chaos, for: 160s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 3s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.client.start_uncertain_after_restart)"]
