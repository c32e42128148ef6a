# A node reboots while an allocation waits out its shutdown_delay, and loses the prestart task.
# The main task must not start.
format: sim/1
name: a-stopping-allocation-starts-no-main-task
seed: 607958
budget:
  sim: 7200s
  events: 20000000

cluster:
  servers: {}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2}]

world:
  tasks: {start: uniform(5ms..789ms), start_fail: 5%}

load:
  - job:
      hcl: |
        job "system-2" {
          type = "system"
          group "main" {
            task "app" {
              driver = "exec"
              identity {
                name = "api"
                file = true
              }
            }
          }
        }
  - job:
      at: 4s
      hcl: |
        job "sysbatch-3" {
          type = "sysbatch"
          group "main" {
            shutdown_delay = "1s"
            task "init" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
              }
            }
            task "app" {
              driver = "docker"
            }
          }
        }

timeline:
  - {round: 1, at: 4745ms, do: crash, target: node(3), restart: 4s, optional: true}
  - {round: 1, at: 9202ms, do: register-job, job: sysbatch-3, optional: true}
  - {round: 1, at: 10s, do: crash, target: node(3), restart: 4s, optional: true}

phases:
  - {name: chaos, for: 13s}
  - {name: liveness, converge: 15m}
