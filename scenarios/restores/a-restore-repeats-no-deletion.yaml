# The snapshot has a pending deletion of a volume. The deletion then fails, and a job uses the volume.
# The restore must not delete the storage.
format: sim/1
name: a-restore-repeats-no-deletion
seed: 236
cluster:
  servers: 1
  nodes: [{count: 1}]
load:
  - client: {kind: csi-operator, rate: 1/4s}
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          group "main" {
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
      at: 30s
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
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 31s, do: save-snapshot}
  - {at: 32s, do: purge-node, target: node(1)}
  - {at: 50s, do: restore-snapshot}
phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 20m}
check:
  sometimes:
    - "mark(cluster.restored)"
    - "mark(probe.state.restore_drops_past_deletion)"
