# Each node's plugin serves only the disks of that node. While it is unhealthy or restarts, the calls
# for such a volume wait, although the plugins of other nodes are healthy.
format: sim/1
name: a-local-volume-waits-for-its-own-plugin
cluster:
  nodes: [{count: 3}]
load:
  - client: {kind: csi-operator, rate: 4/s}
  - job:
      hcl: |
        job "plugin" {
          type = "system"
          group "local" {
            restart {
              delay    = "3s"
              interval = "30s"
              attempts = 10
              mode     = "delay"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id   = "local"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true
      every: 10s
      hcl: |
        job "db" {
          update { min_healthy_time = "1s" }
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "single-node-writer"
              attachment_mode = "file-system"
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 8s, every: 4s, do: exit-tasks, target: node(random), code: 1, optional: true}
phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)"]
