# The plugins fail for good while a volume is detached from a node. An allocation that was
# placed there meanwhile fails after ten minutes.
format: sim/1
name: an-allocation-gives-up-waiting-for-a-detach
cluster:
  nodes: [{count: 1, class: storage}, {count: 1, class: work}]
load:
  - client: {kind: csi-operator, rate: 1/s}
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          group "controller" {
            constraint {
              attribute = "${node.class}"
              value     = "storage"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "controller" {
              driver = "exec"
              csi_plugin {
                id   = "disks"
                type = "controller"
              }
            }
          }
          group "node" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "node" {
              driver = "exec"
              csi_plugin {
                id   = "disks"
                type = "node"
              }
            }
          }
        }
  - job:
      at: 16s
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            constraint {
              attribute = "${node.class}"
              value     = "work"
            }
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "multi-node-multi-writer"
              attachment_mode = "file-system"
            }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 40s, do: partition, target: node(1), for: 8s}
  - {at: 41s, do: exit-tasks, target: node(1), code: 1}
  - {at: 42s, do: stop-job, job: db}
  - {at: 46s, do: register-job, job: db}
  - {at: 55s, do: exit-tasks, target: node(2), code: 1}
phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["alloc.failed(db) > 0"]
