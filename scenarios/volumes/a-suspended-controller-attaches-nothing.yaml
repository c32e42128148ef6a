# A machine is suspended while the servers ask its controller plugin to attach a volume. Another
# controller takes over, and the job is stopped. The machine must not make the old call when it resumes.
format: sim/1
name: a-suspended-controller-attaches-nothing
cluster:
  nodes: [{count: 2}]
  knobs: {heartbeat_ttl: 10s}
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
  - {at: 19900ms, do: suspend, target: node(1), for: 2m}
  - {at: 100s, do: stop-job, job: db}
phases:
  - {name: chaos, for: 150s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)"]
