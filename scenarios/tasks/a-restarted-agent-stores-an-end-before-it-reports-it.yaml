# An agent restarts with a quarantined allocation whose task has ended. Its first batch has other
# news, and the failure and its deregistration follow once the agent's write is on disk.
format: sim/1
name: a-restarted-agent-stores-an-end-before-it-reports-it
seed: 785352202
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 1}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {}
world:
  net: {default: {delay: exp(min=0.2ms; mean=3ms)}}
  disk: {default: {fsync: uniform(1ms..36ms)}}
  scheduler: {plan: uniform(1ms..1471ms)}
  tasks: {start: uniform(5ms..1272ms), stop: uniform(0s..8s), start_fail: 5%}
load:
  - job:
      at: 10s
      may_wait: true
      hcl: |
        job "service-1" {
          group "main" {
            update {
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            network {
              port "http" {
              }
            }
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook = "poststart"
                sidecar = true
              }
            }
            task "worker" {
              driver = "exec"
            }
            task "app" {
              driver = "exec"
              template {
                data = "settings"
                destination = "local/settings"
              }
              service {
                provider = "nomad"
                port = "http"
                check {
                  type = "tcp"
                  interval = "3s"
                  timeout = "1s"
                }
              }
              kill_timeout = "1s"
              artifact {
                source = "https://example.com/app.tgz"
              }
            }
          }
        }
  - job:
      at: 4s
      may_wait: true
      hcl: |
        job "service-2" {
          affinity {
            attribute = "${node.class}"
            value = "small"
            weight = -50
          }
          group "main" {
            count = 2
            network {
              port "http" {
              }
            }
            meta {
              owner = "group"
              tier = "group"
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
                weights {
                  passing = 5
                  warning = 2
                }
                check {
                  type = "http"
                  path = "/health"
                  interval = "3s"
                  timeout = "1s"
                  check_restart {
                    limit = 1
                    grace = "10s"
                  }
                  initial_status = "passing"
                  success_before_passing = 2
                  failures_before_critical = 3
                }
              }
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "40s"
              }
              resources {
                cpu = 1900
                memory = 64
                memory_max = 3500
              }
            }
          }
          group "other" {
            count = 2
            update {
              max_parallel = 1
              auto_revert = false
              stagger = "3s"
              min_healthy_time = "2s"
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
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "2s"
              healthy_deadline = "30s"
            }
            disconnect {
              lost_after = "15s"
              replace = false
              reconcile = "longest_running"
            }
            scaling {
              min = 0
              max = 20
            }
            network {
              port "http" {
              }
            }
            meta {
              owner = "group"
              tier = "group"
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
                weights {
                  passing = 5
                  warning = 2
                }
                check {
                  type = "http"
                  path = "/health"
                  interval = "3s"
                  timeout = "1s"
                  check_restart {
                    limit = 1
                    grace = "10s"
                  }
                  initial_status = "passing"
                  success_before_passing = 2
                  failures_before_critical = 3
                }
              }
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "40s"
              }
              resources {
                cpu = 1900
                memory = 64
                memory_max = 3500
              }
            }
          }
        }
  - job:
      at: 3s
      may_wait: true
      ready_after: 2s
      hcl: |
        job "service-3" {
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
          group "main" {
            count = 3
            constraint {
              operator = "distinct_hosts"
              value = "true"
            }
            update {
              max_parallel = 0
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
              delay = "6s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            migrate {
              max_parallel = 2
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            ephemeral_disk {
              migrate = true
            }
            network {
              port "http" {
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
              driver = "docker"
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
              kill_timeout = "3s"
              kill_signal = "SIGTERM"
              schedule {
                cron {
                  start = "2 * * * * *"
                  end = "1 *"
                }
              }
              artifact {
                source = "https://example.com/app.tgz"
              }
              resources {
                cpu = 100
                memory = 64
              }
            }
          }
        }
  - job:
      at: 1s
      may_wait: true
      run_for: 45s
      hcl: |
        job "batch-4" {
          type = "batch"
          priority = 45
          node_pool = "all"
          parameterized {
            payload = "optional"
            meta_required = ["input"]
            meta_optional = ["note"]
          }
          group "main" {
            count = 2
            affinity {
              attribute = "${node.class}"
              value = "small"
              weight = 30
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "4s"
              interval = "20s"
              render_templates = true
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            disconnect {
              stop_on_client_after = "48s"
            }
            volume "data" {
              type = "host"
              source = "data"
              read_only = false
            }
            max_run_duration = "3s"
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
              resources {
                cpu = 500
                memory = 256
              }
            }
          }
          group "other" {
            count = 2
            affinity {
              attribute = "${node.class}"
              value = "small"
              weight = 30
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "4s"
              interval = "20s"
              render_templates = true
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            disconnect {
              stop_on_client_after = "48s"
            }
            volume "data" {
              type = "host"
              source = "data"
              read_only = false
            }
            max_run_duration = "3s"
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
              resources {
                cpu = 500
                memory = 256
              }
            }
          }
        }
  - {client: {kind: cas-register, count: 2, keys: 2, rate: 1/262ms}}
  - {client: {kind: administrator, rate: 1/14s}}
timeline:
  - {round: 1, at: 16338ms, do: partition, target: "holder(alloc=service-1[0])", for: 121s, optional: true}
  - {round: 1, at: 16816ms, do: drain, target: node(rack=r1), deadline: 55s, ignore_system: true, for: 255ms, optional: true}
  - {round: 1, at: 17582ms, do: drain, target: node(2), deadline: 2s, for: 789ms, optional: true}
  - {round: 1, at: 18549ms, do: drain, target: node(rack=r1), optional: true}
  - {round: 2, at: 881ms, do: register-job, job: batch-4, optional: true}
  - {round: 2, at: 5138ms, do: kill, target: nodes, optional: true}
  - {round: 2, at: 6186ms, do: fail-write, target: server(1), restart: 7s, optional: true}
  - {round: 2, at: 7196ms, do: register-job, job: batch-4, optional: true}
  - {round: 2, at: 8155ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 8430ms, do: rot, target: nodes, optional: true}
  - {round: 2, at: 8439ms, do: fail-write, target: server(1), restart: 45s, optional: true}
  - {round: 2, at: 9421ms, do: register-job, job: service-3, optional: true}
  - {round: 2, at: 38395ms, do: exit-tasks, target: nodes, code: 1, optional: true}
  - {round: 2, at: 44275ms, do: kill, target: nodes, restart: 114ms, optional: true}
  - {round: 2, at: 50758ms, do: fail-write, target: server(1), restart: 8s, optional: true}
  - {round: 2, at: 57023ms, do: kill, target: nodes, restart: 26s, optional: true}
phases:
  - {name: chaos, for: 138s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 84s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(task.recovered) && alloc.failed(service-2) > 0"]
