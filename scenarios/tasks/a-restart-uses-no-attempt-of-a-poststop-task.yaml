# A template restarts a poststop task while its allocation loses a CSI claim. The model cannot tell
# which of the two has stopped it, so it must not count an attempt.
format: sim/1
name: a-restart-uses-no-attempt-of-a-poststop-task
seed: 913528322
cluster:
  servers: {count: 1}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4, sick_devices: 1, system_cores: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
world:
  scheduler: {plan: uniform(1ms..339ms)}
  tasks: {start: uniform(5ms..86ms), stop: uniform(0s..30s)}
load:
  - job:
      may_wait: true
      hcl: |
        job "service-1" {
          datacenters = ["dc1"]
          group "main" {
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-reader-only"
            }
            task "app" {
              driver = "exec"
              vault {}
            }
          }
        }
  - job:
      at: 14s
      may_wait: true
      hcl: |
        job "service-2" {
          group "main" {
            count = 3
            update {
              min_healthy_time = "3s"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-reader-only"
              read_only = true
            }
            task "init" {
              driver = "exec"
            }
            task "announce" {
              driver = "exec"
              resources {
                memory = 32
              }
              lifecycle {
                hook = "poststart"
              }
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              shutdown_delay = "1s"
              artifact {
                source = "https://example.com/app.tgz"
              }
              resources {
                memory = 1500
              }
            }
          }
          group "other" {
            count = 3
            restart {
              attempts = 0
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-reader-only"
              read_only = true
            }
            shutdown_delay = "3s"
            task "init" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
              }
            }
            task "announce" {
              driver = "exec"
              lifecycle {
                hook = "poststart"
              }
            }
            task "cleanup" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              artifact {
                source = "https://example.com/app.tgz"
              }
            }
          }
        }
  - job:
      hcl: |
        job "plugin" {
          type = "system"
          group "main" {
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
      hcl: |
        job "writer" {
          update {
            min_healthy_time = "1s"
          }
          group "main" {
            restart {
              attempts = 10
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            volume "db" {
              type = "csi"
              source = "db"
              attachment_mode = "file-system"
              access_mode = "single-node-writer"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
            }
          }
        }
  - {client: {kind: operator, rate: 1/509ms}}
  - {client: {kind: csi-operator, rate: 1/3s}}
timeline:
  - {round: 1, at: 42946ms, do: change-templates, job: service-2, optional: true}
phases:
  - {name: chaos, for: 184s}
  - {name: liveness, converge: 1800s}
budget: {sim: 1h}
check:
  sometimes: ["mark(probe.client.template_restarts_task)"]
