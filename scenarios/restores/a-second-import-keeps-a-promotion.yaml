# A canary is taken over, promoted, and taken over again. Its service keeps the values of a promoted
# allocation.
format: sim/1
name: a-second-import-keeps-a-promotion
seed: 905652936
cluster:
  servers: {}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}]
load:
  - job:
      hcl: |
        job "service-1" {
          group "main" {
            update {
              canary = 2
              auto_promote = true
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            network {
              port "http" {}
            }
            task "app" {
              driver = "docker"
              service {
                name = "api"
                port = "http"
                canary_meta {
                  tier = "canary"
                }
                check {
                  type = "http"
                  path = "/health"
                  interval = "3s"
                  timeout = "1s"
                }
              }
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "30s"
                change_mode = "signal"
                change_signal = "SIGHUP"
              }
              resources {
                cpu = 1900
                memory = 256
              }
            }
          }
        }
timeline:
  - {round: 1, at: 76972ms, do: register-job, job: service-1, optional: true}
  - {round: 1, at: 78995ms, do: import-cluster, for: 7s, optional: true}
  - {round: 1, at: 93577ms, do: import-cluster, for: 12s, optional: true}
phases:
  - {name: chaos, for: 208s}
  - {name: liveness, converge: 15m, core: random-quorum, others: cut-off}
check:
  sometimes: ["time > 100s && deployment.successful(service-1) == 2"]
