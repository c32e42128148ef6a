# Allocations are stopped while the entry of a restore is still on its way to the disk. The leader
# must not lose their evaluations when it starts over from the restored state.
format: sim/1
name: a-write-right-behind-a-restore-is-evaluated
seed: 110
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
  knobs: {heartbeat_ttl: 5s}
world:
  net: {default: {delay: exp(min=0.2ms; mean=31ms)}}
  clock: {offset: 672ms, drift_ppm: 15}
  disk: {default: {fsync: uniform(1ms..131ms)}}
  scheduler: {plan: uniform(1ms..250ms)}
  tasks: {start: uniform(5ms..59ms)}
load:
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "service-1" {
          group "main" {
            count = 2
            update {
              canary = 1
              min_healthy_time = "5s"
              healthy_deadline = "30s"
            }
            migrate {
              min_healthy_time = "4s"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-reader-only"
              read_only = true
            }
            shutdown_delay = "7s"
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
            }
          }
        }
  - job:
      at: 17s
      may_wait: true
      hcl: |
        job "service-2" {
          group "main" {
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "single-node-multi-writer"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - job:
      at: 2s
      may_wait: true
      hcl: |
        job "service-3" {
          namespace = "team"
          group "main" {
            count = 3
            spread {
              attribute = "${meta.rack}"
              target "r1" {
                percent = 70
              }
            }
            update {
              canary = 1
              auto_promote = true
              max_parallel = 3
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 1
              mode = "delay"
              delay = "4s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "14s"
              max_delay = "40s"
              delay_function = "constant"
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "5s"
              healthy_deadline = "30s"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-reader-only"
              read_only = true
            }
            network {
              port "http" {
              }
            }
            task "app" {
              driver = "exec"
              template {
                data = "settings"
                destination = "local/settings"
                rolling = true
              }
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              shutdown_delay = "1s"
              resources {
                cpu = 100
                memory = 1500
              }
            }
          }
        }
  - job:
      at: 5s
      may_wait: true
      hcl: |
        job "service-4" {
          type = "service"
          group "main" {
            count = 2
            constraint {
              operator = "distinct_hosts"
              value = "true"
            }
            update {
              max_parallel = 2
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "4s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
              health_check = "task_states"
            }
            restart {
              attempts = 1
              mode = "delay"
              delay = "4s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "10s"
              max_delay = "40s"
              delay_function = "constant"
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            disconnect {
              lost_after = "36s"
              replace = true
              reconcile = "keep_original"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "single-node-multi-writer"
            }
            network {
              port "http" {
                static = 8081
              }
              port "admin" {
              }
            }
            service {
              name = "web"
              provider = "nomad"
              port = "http"
              check {
                type = "http"
                path = "/health"
                interval = "3s"
                timeout = "1s"
              }
            }
            task "proxy" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              lifecycle {
                hook = "poststart"
                sidecar = true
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
              resources {
                cpu = 900
                memory = 64
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          priority = 100
          group "main" {
            restart {
              attempts = 10
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            task "plugin" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              csi_plugin {
                id = "lax"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true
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
            disconnect {
              stop_on_client_after = "21s"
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
  - {client: {kind: csi-operator, rate: 1/4s}}
timeline:
  - {round: 1, at: 48665ms, do: save-snapshot, optional: true}
  - {round: 1, at: 49118ms, do: drain, target: "holder(alloc=writer[0])", ignore_system: true, for: 90s, optional: true}
  - {round: 1, at: 68929ms, do: collect-garbage, optional: true}
  - {round: 1, at: 85035ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 105081ms, do: collect-allocations, target: nodes, optional: true}
  - {round: 1, at: 105421ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 121651ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 126434ms, do: partition, target: "holder(alloc=writer[0])", for: 66s, optional: true}
  - {round: 1, at: 146538ms, do: save-snapshot, optional: true}
  - {round: 1, at: 170708ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 187246ms, do: save-snapshot, optional: true}
  - {round: 1, at: 201553ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 201667ms, do: stop-allocations, target: "holder(alloc=writer[0])", optional: true}
phases:
  - {name: chaos, for: 415s}
  - {name: liveness, converge: 30m}
