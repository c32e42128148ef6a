# A registration rejects a second instance on a single writer's volume, and so does scaling. That
# instance would wait for its claim for ever.
format: sim/1
name: a-single-writer-cannot-be-scaled-up

cluster: {servers: 1, nodes: [{count: 2}]}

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
  - {when: "deployment.successful(db) == 1", do: scale-job, job: db, count: 2}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 20m}]

check:
  always:
    - "job.version(db) == 0"
  sometimes:
    - "mark(job.scaled.refused)"
