# The record of an allocation is damaged. Its volume stays published until its task has stopped.
format: sim/1
name: a-quarantined-task-keeps-its-csi-mount
seed: 4

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      hcl: |
        job "plugin" {
          group "main" {
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id = "forgetful"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true  # the operator may delete the volume once it is free
      hcl: |
        job "writer" {
          group "main" {
            volume "db" {
              type = "csi"
              source = "db"
              attachment_mode = "file-system"
              access_mode = "single-node-writer"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - {client: {kind: csi-operator, rate: 1/1s}}

timeline:
  - {at: 40s, every: 60s, do: rot, target: nodes, optional: true}

phases:
  - {name: chaos, for: 10m}
  - {name: liveness, converge: 30m}

budget: {sim: 1h}

check:
  sometimes:
    - "mark(volume.mounted) && alloc.failed(writer) > 0"
    - "mark(probe.client.damaged_record_keeps_mount)"
