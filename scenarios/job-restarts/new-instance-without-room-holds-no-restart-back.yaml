# A drained instance finds no room, and the group is scaled down and up again. The instance that is
# then missing was never placed, so it does not count against a rolling restart.
format: sim/1
name: new-instance-without-room-holds-no-restart-back
seed: 334239331
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {election_timeout: 1s, tick: 500ms, heartbeat_ttl: 5s, snapshot_part_bytes: 7051, request_timeout: 5s}
world:
  net: {default: {delay: exp(min=0.2ms; mean=21ms)}}
  scheduler: {plan: uniform(1ms..2s)}
  tasks: {start: uniform(5ms..630ms), stop: uniform(0s..30s), destroy: uniform(0s..4s), start_fail: 5%}
load:
  - job:
      at: 1s
      may_wait: true
      vault: {token_ttl: 42s, token_max_ttl: 73s, lease_ttl: 15s}
      run_for: 74s
      hcl: |
        job "batch-1" {
          type = "batch"
          priority = 70
          node_pool = "all"
          constraint {
            attribute = "${node.class}"
            value = "small"
          }
          constraint {
            operator = "distinct_hosts"
            value = "true"
          }
          group "main" {
            count = 2
            restart {
              attempts = 1
              mode = "fail"
              delay = "1s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "5s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            max_run_duration = "12s"
            network {
              port "http" {
              }
              port "admin" {
                to = -1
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
            task "app" {
              driver = "docker"
              shutdown_delay = "1s"
              vault {
                change_mode = "signal"
                change_signal = "SIGHUP"
              }
              resources {
                cpu = 100
                memory = 1500
              }
            }
          }
        }
  - job:
      at: 9s
      may_wait: true
      hcl: |
        job "service-2" {
          type = "service"
          priority = 60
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
          affinity {
            attribute = "${meta.rack}"
            value = "r2"
            weight = -50
          }
          group "main" {
            count = 2
            update {
              max_parallel = 2
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 1
              mode = "fail"
              delay = "2s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "8s"
              max_delay = "40s"
              delay_function = "constant"
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "5s"
              healthy_deadline = "30s"
            }
            disconnect {
              lost_after = "151s"
              replace = true
              reconcile = "longest_running"
            }
            volume "data" {
              type = "host"
              source = "data"
              read_only = false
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
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              kill_timeout = "1s"
              kill_signal = "SIGTERM"
              resources {
                cpu = 1900
                memory = 64
                memory_max = 3500
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "single" {
          group "main" {
            disconnect {
              stop_on_client_after = "60s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "11s"
              max_delay = "40s"
              delay_function = "constant"
            }
            update {
              max_parallel = 2
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "4s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
            }
            task "front" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              kill_timeout = "30s"
              leader = true
            }
            task "work" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              kill_timeout = "30s"
            }
            task "store" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              kill_timeout = "30s"
              lifecycle {
                hook = "prestart"
                sidecar = true
              }
            }
          }
        }
timeline:
  - {round: 1, at: 34867ms, do: partition, target: "holder(alloc=single[0])", for: 240s, optional: true}
  - {round: 1, at: 35473ms, do: suspend, target: "holder(alloc=single[0])", for: 121s, optional: true}
  - {round: 1, at: 36467ms, do: create-pool, name: spare, optional: true}
  - {round: 1, at: 37435ms, do: import-cluster, for: 32s, optional: true}
  - {round: 1, at: 38402ms, do: drain, target: node(1), for: 3s, optional: true}
  - {round: 1, at: 44460ms, do: force, site: plan-rejected, p: 29%, for: 29s, optional: true}
  - {round: 1, at: 45441ms, do: fail-checks, target: node(1), for: 40s, optional: true}
  - {round: 1, at: 47176ms, do: register-job, job: batch-1, optional: true}
  - {round: 1, at: 47203ms, do: stall-disk, target: servers, for: 842ms, optional: true}
  - {round: 1, at: 47987ms, do: make-ineligible, target: nodes, for: 8s, optional: true}
  - {round: 1, at: 51198ms, do: stop-allocations, target: "holder(alloc=batch-1[0])", optional: true}
  - {round: 1, at: 51232ms, do: stall-disk, target: servers, for: 809ms, optional: true}
  - {round: 1, at: 51513ms, do: make-ineligible, target: nodes, for: 45s, optional: true}
  - {round: 2, at: 1637ms, do: stop-job, job: service-2, optional: true}
  - {round: 2, at: 2563ms, do: stop-allocations, force: true, target: node(1), optional: true}
  - {round: 2, at: 50369ms, do: scale-job, job: service-2, count: 3, optional: true}
  - {round: 2, at: 66663ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 90041ms, do: scale-job, job: service-2, count: 4, optional: true}
  - {round: 2, at: 104465ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 114166ms, do: stop-allocations, force: true, target: node(1), optional: true}
  - {round: 2, at: 120321ms, do: register-job, job: service-2, in_place: true, optional: true}
  - {round: 3, at: 9771ms, do: register-job, job: service-2, optional: true}
  - {round: 3, at: 9846ms, do: import-cluster, for: 5s, optional: true}
  - {round: 3, at: 14507ms, do: change-templates, job: service-2, optional: true}
  - {round: 3, at: 23219ms, do: register-job, job: batch-1, optional: true}
phases:
  - {name: chaos, for: 275s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 121s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 157s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.checks.migrated_instance_given_up)"]
