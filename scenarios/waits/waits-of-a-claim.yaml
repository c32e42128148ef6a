# The writer of a volume is cut off, and the plugin cannot fence it. Its successor waits for the
# claim until stop_on_client_after has elapsed. `sim explore` branches from each state of this wait.
format: sim/1
name: waits-of-a-claim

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
            disconnect { stop_on_client_after = "40s" }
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

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 20m}]

check:
  always:
    - "tasks.running(db) <= 1"
  sometimes:
    - "alloc.lost(db) == 1 && tasks.running(db) == 1"
  eventually:
    - "tasks.running(db) == 1"
