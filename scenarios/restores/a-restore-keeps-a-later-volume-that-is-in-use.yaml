# The snapshot is saved while the volume is being created. After the restore, the next writer waits
# until the current one has given the volume up.
format: sim/1
name: a-restore-keeps-a-later-volume-that-is-in-use
seed: 100373
cluster:
  servers: 3
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4}]
load:
  - job:
      hcl: |
        job "plugin" {
          type = "system"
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
      hcl: |
        job "writer" {
          update {
            min_healthy_time = "1s"
          }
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
  - {client: {kind: csi-operator, rate: 1/4s}}
timeline:
  - {at: 4006ms, do: pause, target: server(3), for: 1063ms, optional: true}
  - {at: 5011ms, do: save-snapshot, optional: true}
  - {at: 6s, do: drain, target: "holder(alloc=writer[0])", ignore_system: true, for: 10s, optional: true}
  - {at: 20s, do: restore-snapshot, optional: true}
phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 5m}
check:
  sometimes: ["mark(probe.state.restore_keeps_later_volume)"]
