# A dead node has a volume to attach when it is purged. It returns within its lease, but without the
# plugin, so another controller must take the call.
format: sim/1
name: a-purged-controller-returns-without-its-plugin
seed: 11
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
  - {at: 30s, do: crash, target: node(1), restart: 5s}
  - {at: 30s, do: make-ineligible, target: node(1)}
  - {at: 32s, do: purge-node, target: node(1)}
  - {at: 35010ms, do: make-ineligible, target: node(1), optional: true}
phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 5m}
check:
  sometimes:
    - "mark(volume.mounted)"
    - "mark(probe.state.attachment_of_node_without_plugins)"
