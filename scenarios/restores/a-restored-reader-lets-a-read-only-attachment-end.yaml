# A restore brings back a writer and a reader while a newer reader has the volume attached
# read-only. The restored reader must not keep that attachment, or the writer waits for ever.
format: sim/1
name: a-restored-reader-lets-a-read-only-attachment-end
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
      at: 20s
      may_wait: true
      hcl: |
        job "db" {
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
  - job:
      at: 30s
      may_wait: true
      hcl: |
        job "report" {
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "multi-node-reader-only"
              read_only       = true
              attachment_mode = "file-system"
            }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 35s, do: register-job, job: db}
  - {at: 50s, do: save-snapshot}
  - {at: 51s, do: stop-job, job: db}
  - {at: 51s, do: stop-job, job: report}
  - {at: 70s, do: collect-garbage}
  - {at: 72s, do: register-job, job: report}
  - {at: 80s, do: restore-snapshot}
phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 5m}
check:
  sometimes: ["mark(cluster.restored) && tasks.running(db) == 1 && tasks.running(report) == 1"]
