# A follow-up evaluation becomes due while a plan that relies on it is committed. The broker must
# not cancel it in favour of an evaluation that the plan cancels.
format: sim/1
name: a-due-follow-up-is-not-cancelled
seed: 616106
budget:
  sim: 7200s
  events: 20000000

cluster:
  servers: {count: 5}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: 10s, snapshot_entries: 20, trailing_entries: 1, max_message_bytes: 0, schedulers: 2, nodes_per_lane: 1}

world:
  net: {default: {delay: exp(min=0.2ms; mean=28ms)}}
  tasks: {start: uniform(5ms..197ms), destroy: uniform(0s..2s)}

load:
  - job:
      at: 15s
      may_wait: true
      run_for: 8s
      hcl: |
        job "batch-1" {
          type = "batch"
          periodic {
            crons = ["0 * * * * * *"]
            prohibit_overlap = true
          }
          constraint {
            attribute = "${node.class}"
            value = "large"
          }
          group "main" {
            count = 1
            restart {
              attempts = 0
              mode = "fail"
              delay = "1s"
              interval = "20s"
            }
            reschedule {
              attempts = 2
              interval = "1h"
              unlimited = false
              delay = "8s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            disconnect {
              stop_on_client_after = "25s"
            }
            ephemeral_disk {
              sticky = true
              migrate = true
              size = 40000
            }
            volume "data" {
              type = "host"
              source = "data"
              read_only = true
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              kill_timeout = "13s"
              kill_signal = "SIGTERM"
              resources {
                cpu = 100
                memory = 3000
              }
            }
          }
        }
  - job:
      at: 15s
      may_wait: true
      hcl: |
        job "service-2" {
          type = "service"
          priority = 20
          group "main" {
            count = 2
            update {
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 1
              mode = "fail"
              delay = "4s"
              interval = "1m"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "7s"
              max_delay = "40s"
              delay_function = "constant"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "4s"
              healthy_deadline = "30s"
            }
            network {
              mode = "bridge"
              hostname = "app"
              dns {
                servers = ["10.0.0.53"]
              }
              port "http" {
                to = 80
                static = 8080
              }
            }
            task "worker" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
            }
            task "app" {
              driver = "exec"
              service {
                name = "api"
                port = "http"
                tags = ["v1"]
                check {
                  type = "http"
                  path = "/health"
                  interval = "3s"
                  timeout = "1s"
                }
              }
              consul {
              }
              resources {
                cpu = 1900
                memory = 3000
              }
            }
          }
        }
  - {client: {kind: cas-register, count: 2, keys: 2, rate: 1/441ms}}

timeline:
  - {round: 1, at: 12315ms, do: crash, target: node(1), restart: 6058ms, optional: true}
  - {round: 1, at: 25868ms, do: register-job, job: service-2, count: 1, in_place: true, optional: true}
  - {round: 1, at: 29097ms, do: crash, target: node(1), restart: 310ms, optional: true}
  - {round: 1, at: 65516ms, do: crash, target: node(1), restart: 767ms, optional: true}
  - {round: 1, at: 68117ms, do: register-job, job: service-2, broken: true, optional: true}
  - {round: 1, at: 87475ms, do: register-job, job: service-2, optional: true}
  - {round: 1, at: 87476ms, do: register-job, job: batch-1, count: 5, in_place: false, optional: true}
  - {round: 1, at: 95437ms, do: crash, target: node(1), restart: 162ms, optional: true}
  - {round: 1, at: 115113ms, do: crash, target: node(1), restart: 102ms, optional: true}
  - {round: 1, at: 127539ms, do: suspend, target: node(1), for: 1659ms, optional: true}
  - {round: 1, at: 144743ms, do: suspend, target: server(1), for: 507ms, optional: true}
  - {round: 2, at: 4045ms, do: register-job, job: service-2, count: 2, in_place: true, optional: true}
  - {round: 2, at: 12800ms, do: exit-tasks, target: node(1), code: 137, optional: true}
  - {round: 2, at: 14342ms, do: remove-server, target: server(1), for: 2s, optional: true}
  - {round: 2, at: 20487ms, do: exit-tasks, target: node(1), code: 1, optional: true}

phases:
  - {name: chaos, for: 146s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 66s}
  - {name: liveness, converge: 15m}
