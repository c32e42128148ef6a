# The writer has moved since the snapshot. The next writer waits for the claim of the current one.
format: sim/1
name: a-restore-keeps-the-current-claim
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}
world: {tasks: {stop: 20s}}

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
                id = "disks"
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
              kill_timeout = "30s"
            }
          }
        }

timeline:
  - {id: save, when: "alloc.running(db) == 1", do: save-snapshot}
  - {after: save + 5s, do: drain, target: "holder(alloc=db[0])", ignore_system: true}
  - {id: moved, when: "count(volume.mounted) >= 2", do: signal-tasks, target: nodes}
  - {after: moved + 20s, do: restore-snapshot}

phases:
  - {name: chaos, for: 12m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
  sometimes:
    - "mark(cluster.restored)"
  eventually:
    - "tasks.running(db) == 1"
