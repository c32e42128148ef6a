# A replacement waits for the claim of a drained allocation. Meanwhile the plugin of its own node fails
# for good. The replacement fails after ten minutes, so that it can be placed elsewhere.
format: sim/1
name: an-allocation-gives-up-a-node-without-its-plugin
cluster:
  nodes: [{count: 2}]
world:
  tasks: {stop: 4s}
load:
  - client: {kind: csi-operator, rate: 1/s}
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
                id   = "files"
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
              source          = "data"
              access_mode     = "single-node-writer"
              attachment_mode = "file-system"
            }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 15s, do: make-ineligible, target: node(2)}
  - {at: 40s, do: make-eligible, target: node(2)}
  - {at: 41s, do: drain, target: node(1), ignore_system: true}
  - {at: 42s, do: make-ineligible, target: node(2)}
  - {at: 43s, do: exit-tasks, target: node(2), code: 1}
phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)"]
