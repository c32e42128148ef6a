# A machine wakes up, and its agent reads a pause and its end in one step. The stop for the pause
# has no `Killing` event.
format: sim/1
name: pause-ends-in-the-step-that-began-it
seed: 36096987
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: 10s, acl: true, snapshot_part_bytes: 6608, nodes_per_lane: 1, request_timeout: 5s}
world:
  net: {default: {delay: exp(min=0.2ms; mean=20ms)}, wire: true}
  scheduler: {plan: uniform(1ms..420ms)}
  step: 3ms
  tasks: {start: uniform(5ms..51ms), stop: uniform(0s..40s), fetch: uniform(1s..30s)}
load:
  - job:
      at: 2s
      may_wait: true
      ready_after: 4s
      vault: {token_ttl: 30s, lease_ttl: 15s}
      hcl: |
        job "service-1" {
          type = "service"
          priority = 45
          node_pool = "all"
          constraint {
            operator = "distinct_hosts"
            value = "true"
          }
          group "main" {
            count = 3
            update {
              canary = 1
              auto_promote = false
              max_parallel = 3
              auto_revert = false
              stagger = "3s"
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 2
              mode = "fail"
              delay = "4s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = false
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            disconnect {
              lost_after = "15s"
              replace = false
              reconcile = "keep_replacement"
            }
            shutdown_delay = "4s"
            network {
              port "http" {
              }
            }
            service {
              name = "web"
              provider = "nomad"
              port = "http"
              tags = ["live"]
              canary_tags = ["canary"]
              address = "web.example.com"
              check {
                type = "script"
                command = "warn"
                task = "app"
                interval = "3s"
                timeout = "1s"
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
            meta {
              owner = "group"
              tier = "group"
            }
            task "app" {
              driver = "exec"
              constraint {
                attribute = "${node.unique.name}"
                operator = "!="
                value = "node-2"
              }
              artifact {
                source = "https://example.com/app.tgz"
              }
              vault {
                change_mode = "signal"
                change_signal = "SIGHUP"
              }
              template {
                data = "config"
                destination = "local/config"
                splay = "4s"
                change_mode = "signal"
                change_signal = "SIGHUP"
              }
              resources {
                cpu = 100
                memory = 256
              }
            }
          }
        }
  - job:
      at: 2s
      may_wait: true
      ready_after: 2s
      hcl: |
        job "service-2" {
          type = "service"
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
          update {
            max_surge = 1
          }
          migrate {
            max_surge = 2
          }
          group "main" {
            count = 3
            update {
              max_parallel = 3
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "6s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "5s"
              healthy_deadline = "30s"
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
                cpu = 900
                memory = 3000
                device "acme/gpu/one" {
                  count = 1
                  constraint {
                    attribute = "${device.model}"
                    value = "one"
                  }
                }
              }
            }
          }
          group "other" {
            count = 3
            update {
              max_parallel = 3
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "6s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "5s"
              healthy_deadline = "30s"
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
                cpu = 900
                memory = 3000
                device "acme/gpu/one" {
                  count = 1
                  constraint {
                    attribute = "${device.model}"
                    value = "one"
                  }
                }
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
              stop_on_client_after = "88s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "12s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            update {
              max_parallel = 3
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "5s"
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
  - {client: {kind: cas-register, count: 3, keys: 2, rate: 1/689ms}}
  - {client: {kind: tenant, rate: 1/7s}}
timeline:
  - {round: 1, at: 31889ms, do: suspend, target: "holder(alloc=single[0])", for: 124s, optional: true}
  - {round: 1, at: 58255ms, do: restart-tasks, target: nodes, task: app, optional: true}
  - {round: 1, at: 58456ms, do: register-job, job: service-2, optional: true}
  - {round: 1, at: 58512ms, do: fail-checks, target: node(1), for: 40s, optional: true}
  - {round: 1, at: 65717ms, do: register-job, job: service-2, optional: true}
  - {round: 1, at: 65738ms, do: fail-checks, target: nodes, for: 1963ms, optional: true}
  - {round: 1, at: 68818ms, do: fail-checks, target: nodes, for: 1711ms, optional: true}
  - {round: 1, at: 109811ms, do: fail-checks, target: nodes, for: 3053ms, optional: true}
  - {round: 1, at: 111858ms, do: fail-checks, target: nodes, for: 1689ms, optional: true}
  - {round: 1, at: 118812ms, do: drain, target: "holder(alloc=service-2[0])", deadline: 33s, for: 7s, optional: true}
  - {round: 1, at: 126683ms, do: fail-checks, target: nodes, for: 4745ms, optional: true}
  - {round: 1, at: 132160ms, do: fail-checks, target: nodes, for: 4463ms, optional: true}
  - {round: 1, at: 134180ms, do: fail-checks, target: nodes, for: 4409ms, optional: true}
  - {round: 1, at: 134210ms, do: pause-tasks, for: 17s, target: nodes, task: app, optional: true}
phases:
  - {name: chaos, for: 272s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.checks.pause_ends_in_its_step)"]
