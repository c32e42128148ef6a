# The restored snapshot predates the plugin of a node that holds a volume. The node is lost, and the
# volume is still detached from it.
format: sim/1
name: a-restore-keeps-a-lost-node-fenceable
seed: 541738
cluster:
  servers: {}
  nodes: [{count: 2, class: small, cpu: 2, mem: 4GiB}]
  knobs: {heartbeat_ttl: 10s, max_message_bytes: 0, max_inflight_messages: 1}
load:
  - job:
      hcl: |
        job "system-2" {
          group "other" {
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-multi-writer"
            }
            task "app" {
              driver = "docker"
            }
          }
        }
  - job:
      hcl: |
        job "service-4" {
          group "main" {
            task "app" {
              driver = "exec"
              consul {
              }
            }
          }
        }
  - job:
      hcl: |
        job "plugin" {
          group "main" {
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id = "disks"
                type = "monolith"
              }
            }
          }
        }
  - {client: {kind: csi-operator, rate: 1/3s}}
timeline:
  - {at: 1s, do: save-snapshot}
  - {at: 46s, do: restore-snapshot}
  - {at: 46s, do: kill, target: node(2), restart: 55s}
phases:
  - {name: chaos, for: 148s}
  - {name: liveness, converge: 30m, core: random-quorum, others: cut-off}
check:
  sometimes:
    - "mark(volume.fenced)"
    - "mark(probe.state.attachment_of_node_without_plugins)"
