# A purge revokes a claim, and the plugin fails to unpublish the volume. A restore then brings the
# allocation back, which waits for its successor's claim. Its old mount must not block that claim.
format: sim/1
name: a-revived-allocation-gives-up-its-old-mount
seed: 62
cluster:
  servers: 1
  nodes: [{count: 1}]
world: {tasks: {stop: 60s}}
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
  - {at: 34s, do: save-snapshot}
  - {at: 36s, do: purge-node, target: node(1)}
  - {at: 49s, do: collect-allocations, target: nodes}
  - {at: 50s, do: restore-snapshot}
phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 20m}
check:
  sometimes:
    - "mark(cluster.restored)"
    - "mark(probe.client.revived_allocation_unpublishes)"
