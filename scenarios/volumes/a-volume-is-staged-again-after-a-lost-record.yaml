# An agent with a full disk starts and stops a task, unstages its volume, and is killed. The next
# agent finds the ended task, which proves no staging, and stages the volume for the next
# allocation.
format: sim/1
name: a-volume-is-staged-again-after-a-lost-record

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - client: {kind: csi-operator, rate: 1/2s}
  - job:
      hcl: |
        job "plugin" {
          type = "system"
          group "main" {
            restart {
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id = "files"
                type = "monolith"
              }
            }
          }
        }
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            volume "data" {
              type = "csi"
              source = "data"
              access_mode = "single-node-writer"
              attachment_mode = "file-system"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {id: full, when: "tasks.running(db) == 1", do: fill-disk, target: node(1), for: 10s}
  - {after: full + 1s, do: stop-job, job: db}
  - {id: restart, after: full + 9s, do: kill, target: node(1), restart: 2s}
  - {after: restart, do: register-job, job: db}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 20m}]

check:
  sometimes:
    - "count(step.restart) == 0 && alloc.complete(db) == 1"
    - "count(volume.mounted) >= 2"
  eventually:
    - "tasks.running(db) == 1"
