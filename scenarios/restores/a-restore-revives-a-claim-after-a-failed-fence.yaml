# The writer's node is down, and the plugin fails to fence it. A restore then wants the writer to
# run again, and the returning node keeps its claim.
format: sim/1
name: a-restore-revives-a-claim-after-a-failed-fence
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - client: {kind: csi-operator, rate: 1/2s}
  - job:
      hcl: |
        job "plugin" {
          type = "system"
          group "g" {
            restart {
              attempts = 10
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            task "p" {
              driver = "exec"
              csi_plugin {
                id = "forgetful"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "db" {
          group "g" {
            volume "v" {
              type = "csi"
              source = "data"
              access_mode = "single-node-writer"
              attachment_mode = "file-system"
            }
            task "t" {
              driver = "exec"
            }
          }
        }

timeline:
  - {id: mounted, when: "alloc.running(db) == 1", do: save-snapshot}
  - {after: mounted + 5s, do: kill, target: "holder(alloc=db[0])", restart: 130s}
  - {after: mounted + 130s, do: restore-snapshot}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}
