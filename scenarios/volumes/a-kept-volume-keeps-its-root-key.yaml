# The snapshot has no root key, and the restore keeps a later volume. That volume's key stays active.
format: sim/1
name: a-kept-volume-keeps-its-root-key
seed: 710023
cluster:
  servers: {}
  nodes: [{count: 1}]
load:
  - job:
      hcl: |
        job "plugin" {
          group "main" {
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id = "lax"
                type = "monolith"
              }
            }
          }
        }
  - job:
      hcl: |
        job "writer" {
          group "main" {
            volume "db" {
              type = "csi"
              source = "db"
              attachment_mode = "file-system"
              access_mode = "single-node-writer"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - {client: {kind: variable-writer, keys: 3, rate: 1/8s}}
  - {client: {kind: csi-operator, rate: 1/4s}}
timeline:
  - {at: 1s, do: save-snapshot}
  - {at: 30s, do: restore-snapshot}
phases:
  - {name: chaos, for: 91s}
  - {name: liveness, converge: 30m}
check:
  sometimes:
    - "mark(cluster.restored)"
    - "mark(probe.state.restore_activates_kept_key)"
