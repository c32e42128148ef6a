# An operator purges nodes that are alive. The plugin cannot fence a node, so the purge of the node
# that writes to the volume is refused. Otherwise the replacement would be a second writer.
format: sim/1
name: a-purge-frees-no-volume-under-its-writer
cluster:
  nodes: [{count: 2}]
world:
  tasks: {stop: 4s}
load:
  - client: {kind: operator, rate: 4/s}
  - client: {kind: csi-operator, rate: 1/2s}
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          group "files" {
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id   = "files"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "single-node-writer"
              attachment_mode = "file-system"
            }
            task "app" { driver = "exec" }
          }
        }
phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(volume.mounted)"]
