# An allocation joins a new deployment while its node is cut off, and then stops itself. Its last
# report names the earlier deployment, and says nothing about its health in the new one.
format: sim/1
name: an-ended-allocation-repeats-an-earlier-verdict
cluster:
  servers: 1
  nodes: [{count: 2}]
load:
  - {client: {kind: csi-operator, rate: 1/2s}}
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
      may_wait: true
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
  - {id: up, when: alloc.running(db) == 1, do: collect-garbage, optional: true}
  - {after: up + 15s, do: partition, target: "holder(alloc=db[0])", for: 100s, optional: true}
  - {after: up + 16s, do: register-job, in_place: true, job: db, optional: true}
  - {after: up + 17s, do: kill, restart: 1s, target: node(2), optional: true}
phases:
  - {name: chaos, for: 225s}
  - {name: liveness, converge: 1800s}
budget:
  sim: 5400s
check:
  sometimes: ["alloc.lost(db) == 1 && job.version(db) == 1"]
