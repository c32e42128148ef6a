format: sim/1
name: swarm-of-everything
seed: 3
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: 5s, snapshot_entries: 12, trailing_entries: 8, max_inflight_messages: 2}
world:
  net: {default: {delay: exp(min=0.2ms; mean=35ms)}}
  disk: {default: {fsync: uniform(1ms..6ms)}}
  tasks: {start: uniform(5ms..51ms)}
load:
  - job:
      at: 7s
      may_wait: true
      ready_after: 4s
      hcl: |
        job "system-1" {
          type = "system"
          group "main" {
            update {
              canary = 1
              auto_promote = false
              max_parallel = 1
              auto_revert = false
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
            network {
              mode = "bridge"
              port "http" {
                to = 80
              }
            }
            service {
              name = "web"
              provider = "nomad"
              port = "http"
              check {
                type = "tcp"
                interval = "6s"
                timeout = "1s"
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
              resources {
                cpu = 500
                memory = 256
              }
            }
          }
        }
  - job:
      at: 20s
      may_wait: true
      run_for: 21s
      hcl: |
        job "batch-2" {
          type = "batch"
          all_at_once = true
          group "main" {
            count = 2
            restart {
              attempts = 1
              mode = "delay"
              delay = "4s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "6s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            network {
              port "http" {
              }
              port "admin" {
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
            task "cleanup" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              lifecycle {
                hook = "poststop"
              }
            }
            task "app" {
              driver = "docker"
              resources {
                cpu = 100
                memory = 1500
                device "gpu" {
                  count = 2
                }
              }
            }
          }
        }
timeline:
  - {round: 1, at: 20439ms, do: pause, target: server(1), for: 168s, optional: true}
  - {round: 1, at: 33764ms, do: crash-after-append, target: server(1), restart: 121s, optional: true}
  - {round: 1, at: 41345ms, do: pause, target: server(1), for: 43s, optional: true}
  - {round: 1, at: 48611ms, do: pause, target: server(1), for: 70s, optional: true}
  - {round: 1, at: 52661ms, do: pause, target: node(1), for: 65s, optional: true}
  - {round: 1, at: 79686ms, do: crash-after-append, target: leader, restart: 240s, optional: true}
  - {round: 1, at: 85037ms, do: pause, target: node(1), for: 124s, optional: true}
  - {round: 1, at: 93195ms, do: suspend, target: leader, for: 155s, optional: true}
  - {round: 1, at: 102074ms, do: pause, target: leader, for: 20s, optional: true}
  - {round: 1, at: 113253ms, do: pause, target: leader, for: 154s, optional: true}
  - {round: 2, at: 749ms, do: collect-garbage, optional: true}
  - {round: 2, at: 2682ms, do: suspend, target: node(rack=r1), for: 11s, optional: true}
  - {round: 2, at: 3257ms, do: suspend, target: node(rack=r1), for: 17s, optional: true}
  - {round: 2, at: 5096ms, do: suspend, target: leader, for: 4s, optional: true}
  - {round: 2, at: 5910ms, do: stop-job, job: system-1, purge: false, optional: true}
  - {round: 2, at: 7306ms, do: register-job, job: system-1, optional: true}
  - {round: 2, at: 9783ms, do: stop-job, job: system-1, purge: true, optional: true}
  - {round: 2, at: 10181ms, do: register-job, job: system-1, optional: true}
  - {round: 2, at: 11353ms, do: pause, target: leader, for: 41s, optional: true}
  - {round: 3, at: 1834ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 3, at: 8434ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 3, at: 20844ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 3, at: 22529ms, do: fill-disk, target: nodes, for: 3s, optional: true}
  - {round: 3, at: 22595ms, do: crash, target: node(1), restart: 1s, optional: true}
  - {round: 3, at: 22723ms, do: kill, target: nodes, optional: true}
  - {round: 3, at: 24464ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 3, at: 32318ms, do: restart-tasks, target: node(4), all_tasks: true, optional: true}
  - {round: 3, at: 34235ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 3, at: 40038ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 3, at: 43104ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
phases:
  - {name: chaos, for: 320s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 53s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 44s}
  - {name: liveness, converge: 15m}
