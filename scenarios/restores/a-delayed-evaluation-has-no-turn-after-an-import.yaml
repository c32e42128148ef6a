# An import gives a delayed evaluation the index of its job. It is still not due, so a job with a
# lower priority is planned first.
format: sim/1
name: a-delayed-evaluation-has-no-turn-after-an-import
seed: 205600014
cluster:
  servers: {count: 1}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4, system_cores: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}]
load:
  - job:
      hcl: |
        job "system-1" {
          type = "system"
          group "main" {
            constraint {
              attribute = "${meta.fast}"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - job:
      exit_code: 1
      hcl: |
        job "batch-4" {
          type = "batch"
          priority = 70
          group "main" {
            reschedule {
              delay = "139s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
timeline:
  - {round: 2, at: 3s, do: import-cluster, for: 6s, optional: true}
phases:
  - {name: chaos, for: 142s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 75s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(cluster.released)"]
