# The hold of an import postpones a progress deadline. The new servers come to rest at the same log
# index as the old ones, with another state.
format: sim/1
name: import-postpones-a-progress-deadline
seed: 248276882
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4, system_cores: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {}
world:
  scheduler: {plan: uniform(1ms..126ms)}
load:
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "service-1" {
          group "main" {
            count = 4
            constraint {
              attribute = "${meta.tool}"
              operator = "version"
              value = "= 1.10.0"
            }
            update {
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            disconnect {
              stop_on_client_after = "74s"
            }
            network {
              port "http" {
                static = 8081
              }
            }
            task "init" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
              }
            }
            task "app" {
              driver = "docker"
              consul {
              }
              leader = true
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "25s"
              }
              resources {
                cpu = 100
                memory = 64
                memory_max = 3500
              }
            }
          }
        }
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "system-3" {
          type = "system"
          priority = 20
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
            update {
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
              health_check = "task_states"
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "2s"
              interval = "1m"
            }
            task "proxy" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              lifecycle {
                hook = "prestart"
                sidecar = true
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
              driver = "exec"
              kill_timeout = "13s"
              kill_signal = "SIGTERM"
              resources {
                cpu = 1900
                memory = 3000
                secrets = 8
              }
            }
          }
        }
timeline:
  - {round: 1, at: 41770ms, do: import-cluster, for: 15s, optional: true}
  - {round: 1, at: 44192ms, do: crash-in-write, target: nodes, restart: 190ms, optional: true}
  - {round: 1, at: 46335ms, do: kill, target: nodes, optional: true}
  - {round: 1, at: 47716ms, do: drain, target: "holder(alloc=service-1[0])", for: 60s, optional: true}
phases:
  - {name: chaos, for: 128s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.checks.new_state_at_listed_index)"]
