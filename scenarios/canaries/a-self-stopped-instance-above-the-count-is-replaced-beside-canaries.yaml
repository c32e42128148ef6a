# A node stops an instance by itself and reports it as complete. A scale-down has left its index
# above the count, and a canary awaits its promotion. The replacement must not be withheld.
format: sim/1
name: a-self-stopped-instance-above-the-count-is-replaced-beside-canaries
seed: 29000919
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 3, retry_join: names}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 4, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {election_timeout: 3s, tick: 500ms, heartbeat_ttl: 5s, acl: true, snapshot_part_bytes: 5514, max_message_bytes: 0, eager_appends: true, nodes_per_lane: 1, request_timeout: 5s}
world:
  net: {default: {delay: exp(min=0.2ms; mean=38ms)}}
  tasks: {start: uniform(5ms..58ms), fetch: uniform(1s..30s)}
load:
  - job:
      at: 11s
      may_wait: true
      vault: {token_ttl: 54s, token_max_ttl: 60s, lease_ttl: 34s}
      run_for: 7s
      hcl: |
        job "batch-1" {
          type = "batch"
          priority = 45
          namespace = "team"
          meta {
            owner = "shop"
          }
          ui {
            description = "A drawn job"
            link {
              label = "Docs"
              url = "https://example.com"
            }
          }
          group "main" {
            count = 1
            restart {
              attempts = 0
              mode = "fail"
              delay = "1s"
              interval = "1m"
            }
            reschedule {
              attempts = 1
              interval = "1h"
              unlimited = false
              delay = "7s"
              max_delay = "40s"
              delay_function = "constant"
            }
            ephemeral_disk {
              sticky = true
              migrate = true
              size = 500
            }
            task "init" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              lifecycle {
                hook = "prestart"
              }
            }
            task "announce" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              lifecycle {
                hook = "poststart"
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
              driver = "docker"
              leader = true
              vault {
                change_mode = "restart"
              }
              template {
                data = "config"
                destination = "local/config"
                splay = "5s"
                change_mode = "noop"
              }
              resources {
                cpu = 1500
                memory = 256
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
            reschedule {
              attempts = 0
              unlimited = true
              delay = "15s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            update {
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            migrate {
              min_healthy_time = "1s"
              healthy_deadline = "30s"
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
  - job:
      may_wait: true
      hcl: |
        job "major" {
          namespace = "rivals"
          priority = 90
          group "main" {
            count = 2
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "7s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            update {
              min_healthy_time = "1s"
              healthy_deadline = "15s"
              progress_deadline = "20s"
              auto_revert = false
              canary = 1
              auto_promote = true
            }
            disconnect {
              stop_on_client_after = "36s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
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
          priority = 10
          group "main" {
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 1
              interval = "1h"
              unlimited = false
              delay = "7s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            update {
              min_healthy_time = "1s"
              healthy_deadline = "15s"
              progress_deadline = "20s"
              auto_revert = true
            }
            migrate {
              max_surge = 1
              min_healthy_time = "1s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 100
              }
            }
          }
        }
  - {client: {kind: tenant, rate: 1/3s}}
  - {client: {kind: operator, rate: 1/1898ms}}
timeline:
  - {round: 1, at: 13225ms, do: delay, delay: 105ms, for: 57s, optional: true}
  - {round: 1, at: 16381ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 16605ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 55513ms, do: set-quota, name: rivals, job: major, memory: 750, optional: true}
  - {round: 1, at: 78499ms, do: rebalance, goal: empty, optional: true}
  - {round: 1, at: 90947ms, do: set-quota, name: rivals, job: major, memory: 3000, optional: true}
  - {round: 1, at: 96733ms, do: kill, target: node(1), restart: 230s, optional: true}
  - {round: 1, at: 109387ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 109454ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 122786ms, do: register-job, job: major, count: 4, optional: true}
  - {round: 1, at: 135399ms, do: set-quota, name: rivals, job: major, memory: 750, optional: true}
  - {round: 1, at: 176237ms, do: set-quota, name: rivals, job: major, memory: 3000, optional: true}
  - {round: 2, at: 12328ms, do: crash, target: datacenter(dc1), for: 4s, optional: true}
  - {round: 2, at: 23014ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 2, at: 44665ms, do: set-quota, name: rivals, job: major, memory: 600, optional: true}
  - {round: 2, at: 45624ms, do: register-job, job: major, optional: true}
  - {round: 2, at: 52203ms, do: crash, target: datacenter(dc1), for: 30s, optional: true}
phases:
  - {name: chaos, for: 327s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 263s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 139s}
  - {name: liveness, converge: 15m}
check:
  sometimes:
    - "mark(probe.scheduler.high_name_kept_beside_canaries) && mark(probe.scheduler.self_stopped_name_kept)"
