# The writer has moved since the snapshot, and its first node has forgotten the old allocation. The
# rebuilt servers list that one with a granted claim. It must not start again while the node of the
# current writer is cut off.
format: sim/1
name: rebuilt-servers-do-not-restart-an-old-writer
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
                id = "files"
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
  - {id: moved, when: "count(volume.mounted) >= 2", do: collect-allocations, target: nodes}
  - {after: moved + 5s, do: partition, target: "holder(alloc=db[0])", for: 2m}
  - {after: moved + 10s, do: replace-servers}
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
