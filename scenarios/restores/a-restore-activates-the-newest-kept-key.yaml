# The snapshot has no root key, and two later volumes in use have secrets under different keys. The
# restore keeps both keys, and the newer one is active.
format: sim/1
name: a-restore-activates-the-newest-kept-key
seed: 2
cluster:
  servers: 1
  nodes: [{count: 1}]
  knobs: {key_rotation: 29s}
load:
  - client: {kind: csi-operator, rate: 1/1s}
  - client: {kind: variable-writer, keys: 3, rate: 1/6s}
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
            volume "shared" {
              type            = "csi"
              source          = "data"
              access_mode     = "single-node-multi-writer"
              attachment_mode = "file-system"
            }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 1s, do: pause, target: server(1), for: 36s}
  - {at: 22s, do: save-snapshot}
  - {at: 74s, do: restore-snapshot}
phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 20m}
check:
  sometimes:
    - "mark(cluster.restored) && mark(volume.sealed)"
    - "mark(probe.state.restore_chooses_among_kept_keys)"
