# A controller detaches a cut-off node's volume, but answers NotFound. A restore then brings the writer
# back, so the volume must be attached again.
format: sim/1
name: a-revived-claim-is-attached-again
cluster:
  servers: 1
  nodes: [{count: 2}]
  knobs: {heartbeat_ttl: 5s}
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
                id   = "forgetful"
                type = "monolith"
              }
            }
          }
        }
  - job:
      at: 20s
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
  - {at: 19s, do: make-ineligible, target: node(2)}
  - {at: 19s, do: partition, target: node(1), for: 31s}
  - {at: 22s, do: save-snapshot}
  - {at: 49s, do: restore-snapshot}
phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 5m}
check:
  sometimes: ["mark(cluster.restored) && mark(volume.mounted)"]
