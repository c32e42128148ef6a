# A scale-down leaves the name main[0] free. While a canary awaits its promotion, a higher instance is
# lost, and its replacement waits for stop_on_client_after. It must not be withheld as a new one.
format: sim/1
name: a-lost-instance-above-a-free-name-is-replaced-beside-canaries
seed: 29000919
cluster:
  servers: {}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 4, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {}
load:
  - job:
      at: 11s
      may_wait: true
      vault: {token_ttl: 54s, token_max_ttl: 60s, lease_ttl: 34s}
      run_for: 7s
      hcl: |
        job "batch-1" {
          namespace = "team"
          group "main" {
            restart {
              delay = "1s"
            }
            ephemeral_disk {
              migrate = true
            }
            task "app" {
              driver = "docker"
              vault {
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "trio" {
          group "main" {
            count = 3
            task "app" {
              driver = "exec"
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "major" {
          namespace = "rivals"
          group "main" {
            count = 2
            restart {
              attempts = 0
            }
            update {
              canary = 1
              auto_promote = true
            }
            disconnect {
              stop_on_client_after = "36s"
            }
            task "app" {
              driver = "exec"
              resources {
                memory = 200
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "minor" {
          namespace = "rivals"
          group "main" {
            task "app" {
              driver = "exec"
              resources {
                memory = 100
              }
            }
          }
        }
  - {client: {kind: operator, rate: 1/1898ms}}
timeline:
  - {round: 1, at: 79s, do: rebalance, goal: empty, optional: true}
  - {round: 1, at: 123s, do: register-job, job: major, count: 4, optional: true}
  - {round: 1, at: 177s, do: set-quota, name: rivals, job: major, memory: 3000, optional: true}
  - {round: 2, at: 12328ms, do: crash, target: datacenter(dc1), for: 4s, optional: true}
  - {round: 2, at: 24s, do: scale-job, job: major, count: 2, optional: true}
  - {round: 2, at: 45s, do: set-quota, name: rivals, job: major, memory: 600, optional: true}
  - {round: 2, at: 46s, do: scale-job, job: minor, count: 2, optional: true}
  - {round: 2, at: 46s, do: register-job, job: major, optional: true}
phases:
  - {name: chaos, for: 327s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 263s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.scheduler.high_name_kept_beside_canaries)"]
