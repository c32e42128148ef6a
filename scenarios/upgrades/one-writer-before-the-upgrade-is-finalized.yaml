# At feature level 4 the servers must grant claims as release 0.4.0 does, which takes a successor for
# the writer's end. The successor's node still waits until the cut-off writer is fenced.
format: sim/1
name: one-writer-before-the-upgrade-is-finalized
budget: {sim: 1h}

cluster: {servers: {count: 1, level: 4}, nodes: [{count: 3}]}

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
