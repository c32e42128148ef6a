# A removed server returns, stores a snapshot from just before its admission, crashes, and is removed
# again. It must ask to be taken in once more.
format: sim/1
name: a-half-admitted-server-returns
seed: 660013
cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 4}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
  knobs: {snapshot_entries: 29, trailing_entries: 8}
world:
  net: {default: {delay: exp(min=0.2ms; mean=27ms)}}
load:
  - job:
      at: 2s
      may_wait: true
      hcl: |
        job "service-1" {
          group "main" {
            count = 3
            update {
              min_healthy_time = "4s"
            }
            network {
              port "http" {
              }
            }
            service {
              provider = "nomad"
              port = "http"
              check {
                type = "http"
                path = "/health"
                interval = "3s"
                timeout = "1s"
              }
            }
            task "app" {
              driver = "docker"
            }
          }
        }
  - job:
      at: 9s
      may_wait: true
      vault: {token_ttl: 55s, lease_ttl: 39s}
      run_for: 24s
      hcl: |
        job "sysbatch-2" {
          type = "sysbatch"
          group "main" {
            task "app" {
              driver = "docker"
              vault {
              }
            }
          }
        }
timeline:
  - {round: 1, at: 9s, do: crash-after-append, target: leader, restart: 28s, optional: true}
  - {round: 1, at: 21s, do: fail-checks, target: node(1), for: 118s, optional: true}
  - {round: 1, at: 21s, do: partition, from: leader, to: servers, for: 27s, optional: true}
  - {round: 2, at: 4s, do: pause-tasks, target: nodes, for: 25s, optional: true}
  - {round: 2, at: 8s, do: fail-write, target: server(1), restart: 189s, optional: true}
  - {round: 2, at: 27s, do: register-job, job: sysbatch-2, in_place: true, optional: true}
  - {round: 2, at: 26464ms, do: stop-job, job: service-1, optional: true}
  - {round: 2, at: 48s, do: fail-write, target: server(1), restart: 76s, optional: true}
phases:
  - {name: chaos, for: 139s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 197s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 15m}
