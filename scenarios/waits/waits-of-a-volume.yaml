# The writer of a volume is cut off, and neither a timeout nor the plugin can fence it. The operator
# switches its machine off and detaches the volume. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-volume

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - client: {kind: csi-operator, rate: 1/2s}
  - job:
      hcl: |
        job "plugin" {
          type = "system"
          group "main" {
            restart {
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id = "files"
                type = "monolith"
              }
            }
          }
        }
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            volume "data" {
              type = "csi"
              source = "data"
              access_mode = "single-node-writer"
              attachment_mode = "file-system"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {id: up, when: "alloc.running(db) == 1", do: collect-garbage}
  - {after: up + 15s, do: partition, target: "holder(alloc=db[0])", for: 100s}
  - {after: up + 70s, do: end-wait, kind: volume}

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 20m}]

check:
  always:
    - "tasks.running(db) <= 1"
  sometimes:
    - "mark(remedy.volume) && tasks.running(db) == 1"
  eventually:
    - "tasks.running(db) == 1"
