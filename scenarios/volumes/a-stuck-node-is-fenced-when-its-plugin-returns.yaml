# A node cannot unmount a volume for five minutes, because the only plugin has failed. When the plugin
# returns, its controller may detach the volume before the node has unstaged it.
format: sim/1
name: a-stuck-node-is-fenced-when-its-plugin-returns
cluster:
  nodes: [{count: 1}]
load:
  - client: {kind: csi-operator, rate: 1/4s}
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id   = "disks"
                type = "monolith"
              }
            }
          }
        }
  - job:
      at: 16s
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "db"
              access_mode     = "single-node-writer"
              attachment_mode = "file-system"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 40s, do: exit-tasks, target: node(1), code: 1}
  - {at: 360s, do: register-job, job: plugin}
phases:
  - {name: chaos, for: 380s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)"]
