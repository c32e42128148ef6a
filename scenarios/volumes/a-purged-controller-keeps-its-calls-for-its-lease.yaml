# A paused node has a volume to attach when it is purged. It resumes within its lease and makes the
# call, so no other controller may detach the volume before that.
format: sim/1
name: a-purged-controller-keeps-its-calls-for-its-lease
cluster:
  servers: 1
  nodes: [{count: 2}]
  knobs: {heartbeat_ttl: 20s}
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
      at: 31s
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
  - {at: 30s, do: make-ineligible, target: node(2)}
  - {at: 30s, do: pause, target: node(1), for: 6s}
  - {at: 32s, do: purge-node, target: node(1)}
  - {at: 33s, do: make-eligible, target: node(2)}
phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)"]
