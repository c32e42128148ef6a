# A deployment begins while one allocation has no reschedule attempts left, and so expects only one
# of two. The other one is replaced later after all, and must be healthy before the deployment succeeds.
format: sim/1
name: a-deployment-awaits-a-late-member
seed: 735319
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, sick_devices: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {heartbeat_ttl: 5s, key_rotation: 43s}
world:
  net: {default: {delay: exp(min=0.2ms; mean=39ms)}}
  scheduler: {plan: uniform(1ms..2s)}
  tasks: {start: uniform(5ms..903ms), stop: uniform(0s..3s)}
load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "service-1" {
          type = "service"
          group "main" {
            count = 2
            update {
              canary = 1
              auto_promote = false
              max_parallel = 1
              auto_revert = false
              stagger = "3s"
              min_healthy_time = "4s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
              delay = "1s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "15s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            disconnect {
              stop_on_client_after = "87s"
            }
            shutdown_delay = "3s"
            network {
              mode = "bridge"
              port "http" {
                to = 80
                static = 8080
              }
            }
            service {
              name = "web"
              provider = "nomad"
              port = "http"
              check {
                type = "tcp"
                interval = "3s"
                timeout = "1s"
                on_update = "ignore"
              }
            }
            task "app" {
              driver = "docker"
              user = "app"
              env {
                NODE = "${node.unique.name}"
                TIER = "${NOMAD_META_tier}"
              }
              meta {
                tier = "${meta.rack}"
              }
              logs {
                max_files = 2
              }
              action "flush" {
                command = "flush"
              }
              template {
                data = "config"
                destination = "local/config"
                splay = "1s"
                wait {
                  min = "1s"
                  max = "4s"
                }
                change_mode = "restart"
              }
              resources {
                cpu = 1500
                memory = 3000
              }
            }
          }
        }
  - job:
      at: 5s
      may_wait: true
      ready_after: 3s
      hcl: |
        job "service-2" {
          type = "service"
          group "main" {
            count = 2
            update {
              canary = 2
              auto_promote = true
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "5s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
              delay = "4s"
              interval = "20s"
            }
            reschedule {
              attempts = 3
              interval = "2m"
              unlimited = false
              delay = "7s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              health_check = "task_states"
            }
            disconnect {
              stop_on_client_after = "54s"
            }
            network {
              port "http" {
              }
              port "admin" {
                to = -1
              }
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
              driver = "exec"
              template {
                data = "settings"
                destination = "local/settings"
                rolling = true
              }
              service {
                name = "web"
                provider = "nomad"
                port = "http"
                check {
                  type = "tcp"
                  interval = "3s"
                  timeout = "1s"
                  check_restart {
                    limit = 2
                    grace = "6s"
                  }
                }
              }
              resources {
                cpu = 1500
                memory = 1500
              }
            }
          }
        }
  - {client: {kind: variable-writer, keys: 3, rate: 1/4s}}
  - {client: {kind: administrator, rate: 1/5s}}
timeline:
  - {round: 1, at: 12228ms, do: restart-job, job: service-2, optional: true}
  - {round: 1, at: 12896ms, do: restart-job, job: service-2, optional: true}
  - {round: 1, at: 13768ms, do: drain, target: "holder(alloc=service-2[0])", for: 11s, optional: true}
  - {round: 1, at: 37268ms, do: fail-checks, target: nodes, for: 37s, optional: true}
  - {round: 1, at: 50907ms, do: kill, target: nodes, optional: true}
  - {round: 1, at: 67042ms, do: fail-checks, target: nodes, for: 45s, optional: true}
  - {round: 1, at: 84391ms, do: pause, for: 9s, target: nodes, optional: true}
  - {round: 2, at: 884ms, do: register-job, job: service-1, optional: true}
  - {round: 2, at: 6592ms, do: register-job, job: service-2, in_place: true, optional: true}
  - {round: 2, at: 6599ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 2, at: 12964ms, do: fail-checks, target: nodes, for: 33s, optional: true}
  - {round: 2, at: 13045ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 16907ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 25617ms, do: partition, target: "holder(alloc=service-2[0])", for: 115s, optional: true}
phases:
  - {name: chaos, for: 113s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 141s}
  - {name: liveness, converge: 15m}
check:
  sometimes: [mark(task.check.failed)]
