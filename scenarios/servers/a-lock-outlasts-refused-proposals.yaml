# Raft refuses several releases of an expired lock in a row. The leader retries every 5 s, and frees
# the lock late.
format: sim/1
name: a-lock-outlasts-refused-proposals
seed: 202422326
budget: {sim: 3h}
cluster:
  servers: {count: 5, retry_join: names, bootstrap_expect: 3}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {election_timeout: 1s, tick: 500ms, acl: true, snapshot_entries: 48, trailing_entries: 1, snapshot_part_bytes: 10154, plain_elections: true, early_apply: true, gc_max_allocs: 0}
world:
  net: {default: {delay: exp(min=0.2ms; mean=37ms)}}
  disk: {default: {fsync: uniform(1ms..388ms)}}
  scheduler: {plan: uniform(1ms..2s)}
  tasks: {start: uniform(5ms..232ms), stop: uniform(0s..66s), destroy: uniform(0s..6s)}
load:
  - job:
      at: 11s
      may_wait: true
      hcl: |
        job "service-1" {
          type = "service"
          priority = 45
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
          spread {
            attribute = "${node.datacenter}"
          }
          group "main" {
            count = 1
            update {
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "137s"
              max_delay = "4m"
              delay_function = "fibonacci"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            disconnect {
              stop_on_client_after = "84s"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "single-node-multi-writer"
            }
            network {
              port "http" {}
              port "admin" {
                static = 9090
                ignore_collision = true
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
            meta {
              owner = "group"
              tier = "group"
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              shutdown_delay = "1s"
              resources {
                cores = 2
                memory = 3000
              }
            }
          }
        }
  - job:
      at: 1s
      may_wait: true
      run_for: 82s
      hcl: |
        job "batch-2" {
          type = "batch"
          priority = 45
          group "main" {
            count = 4
            restart {
              attempts = 1
              mode = "fail"
              delay = "3s"
              interval = "1m"
            }
            reschedule {
              attempts = 2
              interval = "1h"
              unlimited = false
              delay = "7s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-reader-only"
              read_only = true
            }
            max_run_duration = "6s"
            network {
              port "http" {}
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
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              resources {
                cpu = 900
                memory = 1500
              }
            }
          }
        }
  - job:
      at: 1s
      may_wait: true
      ready_after: 5s
      hcl: |
        job "system-3" {
          type = "system"
          group "main" {
            update {
              max_parallel = 2
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "2s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
              health_check = "manual"
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "3s"
              interval = "1m"
              render_templates = true
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-multi-writer"
            }
            network {
              port "http" {}
              port "admin" {
                to = -1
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
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              service {
                name = "web"
                provider = "nomad"
                port = "http"
                weights {
                  passing = 5
                  warning = 2
                }
                check {
                  type = "tcp"
                  interval = "5s"
                  timeout = "1s"
                  check_restart {
                    limit = 1
                    grace = "10s"
                  }
                }
              }
              restart {
                attempts = 0
                mode = "fail"
                delay = "2s"
                interval = "30s"
              }
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "53s"
                change_mode = "signal"
                change_signal = "SIGHUP"
              }
              resources {
                cpu = 100
                memory = 64
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          priority = 100
          group "main" {
            restart {
              attempts = 10
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            task "plugin" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              csi_plugin {
                id = "disks"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "writer" {
          update {
            min_healthy_time = "1s"
          }
          group "main" {
            restart {
              attempts = 10
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            volume "db" {
              type = "csi"
              source = "db"
              attachment_mode = "file-system"
              access_mode = "single-node-writer"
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
        job "single" {
          group "main" {
            disconnect {
              stop_on_client_after = "62s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            update {
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "3s"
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
  - {client: {kind: tenant, rate: 1/3s}}
  - {client: {kind: administrator, rate: 1/17s}}
  - {client: {kind: csi-operator, rate: 1/2s}}
timeline:
  - {round: 1, at: 29595ms, do: partition, target: "holder(alloc=single[0])", for: 200s, optional: true}
  - {round: 1, at: 54083ms, do: stop-job, job: single, purge: true, optional: true}
  - {round: 1, at: 76487ms, do: collect-garbage, optional: true}
  - {round: 1, at: 90830ms, do: collect-garbage, optional: true}
  - {round: 1, at: 90935ms, do: register-job, job: single, optional: true}
  - {round: 1, at: 108292ms, do: fail-checks, target: node(2), for: 40s, optional: true}
  - {round: 1, at: 108796ms, do: register-job, job: batch-2, optional: true}
  - {round: 1, at: 110887ms, do: kill, target: nodes, restart: 4s, optional: true}
  - {round: 1, at: 111496ms, do: register-job, job: batch-2, optional: true}
  - {round: 1, at: 114706ms, do: register-job, job: batch-2, optional: true}
  - {round: 1, at: 118172ms, do: exit-tasks, target: nodes, code: 1, optional: true}
  - {round: 1, at: 121370ms, do: kill, target: nodes, restart: 19s, optional: true}
  - {round: 1, at: 126532ms, do: force, site: proposal-refused, p: 64%, for: 129s, optional: true}
  - {round: 1, at: 126617ms, do: drain, target: node(1), for: 34s, optional: true}
  - {round: 1, at: 130545ms, do: hold, messages: forwarded-request, from: follower, for: 89s, optional: true}
  - {round: 1, at: 132109ms, do: restart-job, job: batch-2, optional: true}
  - {round: 1, at: 132618ms, do: register-job, job: batch-2, optional: true}
  - {round: 1, at: 135468ms, do: register-job, job: batch-2, optional: true}
  - {round: 1, at: 140141ms, do: kill, target: nodes, optional: true}
  - {round: 1, at: 140680ms, do: register-job, job: batch-2, optional: true}
  - {round: 1, at: 142705ms, do: kill, target: nodes, restart: 30ms, optional: true}
phases:
  - {name: chaos, for: 266s}
  - {name: liveness, converge: 1800s}
check:
  sometimes: ["mark(probe.site.proposal-refused)"]
