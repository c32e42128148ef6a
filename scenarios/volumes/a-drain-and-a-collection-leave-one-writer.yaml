# The plugin cannot fence, so the group has stop_on_client_after. The cut-off writer is drained and
# collected. Its claim ends when the limit has elapsed, and no sooner.
format: sim/1
name: a-drain-and-a-collection-leave-one-writer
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
            disconnect {
              stop_on_client_after = "2m"
            }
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
  - {id: up, when: "alloc.running(db) == 1", do: collect-garbage}
  - {id: cut, after: up + 20s, do: partition, target: "holder(alloc=db[0])", for: 8m}
  - {after: cut + 5s, do: drain, target: "holder(alloc=db[0])"}
  - {after: cut + 60s, do: collect-garbage}

phases:
  - {name: chaos, for: 12m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.cut) -> count(volume.mounted) >= 2 within 7m"
  eventually:
    - "tasks.running(db) == 1"
