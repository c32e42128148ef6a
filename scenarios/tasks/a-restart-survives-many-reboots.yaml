# A task is told to restart, and its machine then reboots a dozen times without reaching a server.
# The request is stored as a task event, so the events of the reboots must not push it out. The
# task would otherwise count as failed, and it has no attempt left.
format: sim/1
name: a-restart-survives-many-reboots
cluster:
  servers: 1
  nodes: [{count: 1}]
  knobs: {heartbeat_ttl: 1m}
load:
  - job:
      stop_time: 4s
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
timeline:
  - {at: 19s, do: partition, target: node(1), for: 30s}
  - {at: 20s, do: restart-tasks, target: node(1)}
  - {at: 22s, do: crash, target: node(1), restart: 1s}
  - {at: 24s, do: crash, target: node(1), restart: 1s}
  - {at: 26s, do: crash, target: node(1), restart: 1s}
  - {at: 28s, do: crash, target: node(1), restart: 1s}
  - {at: 30s, do: crash, target: node(1), restart: 1s}
  - {at: 32s, do: crash, target: node(1), restart: 1s}
  - {at: 34s, do: crash, target: node(1), restart: 1s}
  - {at: 36s, do: crash, target: node(1), restart: 1s}
  - {at: 38s, do: crash, target: node(1), restart: 1s}
  - {at: 40s, do: crash, target: node(1), restart: 1s}
  - {at: 42s, do: crash, target: node(1), restart: 1s}
  - {at: 44s, do: crash, target: node(1), restart: 1s}
