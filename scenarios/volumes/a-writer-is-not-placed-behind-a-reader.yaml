# A reader and a writer are planned at the same time for the same node. If the reader comes first, the
# volume is attached read-only. The writer must then stay in the queue, not pending on that node.
format: sim/1
name: a-writer-is-not-placed-behind-a-reader
cluster:
  nodes: [{count: 2}]
  knobs: {schedulers: 2, nodes_per_lane: 1}
world:
  scheduler: {plan: uniform(100ms..1s)}
load:
  - client: {kind: csi-operator, rate: 1/s}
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
      at: 20s
      may_wait: true
      hcl: |
        job "reader" {
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "multi-node-reader-only"
              attachment_mode = "file-system"
              read_only       = true
            }
            task "app" { driver = "exec" }
          }
        }
  - job:
      at: 20s
      may_wait: true
      hcl: |
        job "writer" {
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "multi-node-multi-writer"
              attachment_mode = "file-system"
            }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 15s, do: make-ineligible, target: node(2)}
phases:
  - {name: chaos, for: 30s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)"]
