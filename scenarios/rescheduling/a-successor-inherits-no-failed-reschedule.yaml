# An instance of "minor" finds no room for its reschedule, and is stopped by a scale-down. Its later
# successor must not inherit that result, which hid the wait when the successor failed too.
format: sim/1
name: a-successor-inherits-no-failed-reschedule
seed: 29001464
cluster:
  servers: {count: 1}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {}
world:
  disk: {default: {fsync: uniform(1ms..52ms)}}
  scheduler: {plan: uniform(1ms..2s)}
  tasks: {start: uniform(5ms..51ms), stop: uniform(0s..57s)}
load:
  - job:
      at: 7s
      may_wait: true
      ready_after: 5s
      hcl: |
        job "system-1" {
          type = "system"
          group "main" {
            network {
              port "http" {
              }
            }
            task "app" {
              driver = "exec"
              resources {
                device "acme/gpu/one" {
                  constraint {
                    attribute = "${device.attr.memory}"
                  }
                }
              }
            }
          }
        }
  - job:
      at: 19s
      may_wait: true
      hcl: |
        job "service-2" {
          priority = 90
          group "main" {
            count = 2
            update {
              min_healthy_time = "1s"
              healthy_deadline = "30s"
            }
            restart {
              attempts = 0
            }
            reschedule {
              attempts = 2
              interval = "1h"
              unlimited = false
              delay_function = "fibonacci"
            }
            migrate {
              min_healthy_time = "5s"
            }
            volume "data" {
              source = "data"
            }
            network {
              mode = "bridge"
              port "http" {
              }
            }
            task "init" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
              }
            }
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              service {
                port = "http"
                check {
                  type = "tcp"
                  interval = "3s"
                  timeout = "1s"
                }
              }
              consul {
              }
              resources {
                cpu = 3500
                memory = 256
              }
            }
          }
        }
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "system-3" {
          type = "system"
          priority = 20
          all_at_once = true
          group "main" {
            constraint {
              attribute = "${meta.rack}"
              operator = "="
              value = "r1"
            }
            update {
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "4s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
              delay = "1s"
              interval = "1m"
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
              kill_timeout = "15s"
              kill_signal = "SIGTERM"
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "39s"
              }
              resources {
                cpu = 1300
                memory = 64
                memory_max = 3500
                secrets = 8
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
              delay = "8s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            update {
              max_parallel = 1
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "1s"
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
            shutdown_delay = "3s"
            reschedule {
              attempts = 0
              unlimited = true
              delay = "14s"
              max_delay = "40s"
              delay_function = "constant"
            }
            update {
              min_healthy_time = "1s"
              healthy_deadline = "15s"
              progress_deadline = "20s"
              auto_revert = true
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
              delay = "11s"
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
  - {client: {kind: administrator, rate: 1/10s}}
timeline:
  - {round: 1, at: 36244ms, do: partition, target: "holder(alloc=single[0])", for: 200s, optional: true}
  - {round: 1, at: 52468ms, do: collect-garbage, optional: true}
  - {round: 1, at: 68711ms, do: collect-garbage, optional: true}
  - {round: 1, at: 83019ms, do: jump-clock, target: servers, by: 10m, for: 60s, optional: true}
  - {round: 1, at: 83262ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 83431ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 105203ms, do: set-quota, name: rivals, job: major, memory: 500, optional: true}
  - {round: 1, at: 105581ms, do: scale-job, job: minor, count: 4, optional: true}
  - {round: 1, at: 106060ms, do: drain, for: 26s, target: "holder(alloc=major[0])", optional: true}
  - {round: 1, at: 106102ms, do: restart-tasks, target: nodes, all_tasks: true, optional: true}
  - {round: 1, at: 107943ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 124216ms, do: set-quota, name: rivals, job: major, memory: 500, optional: true}
  - {round: 1, at: 124542ms, do: register-job, job: major, optional: true}
  - {round: 1, at: 125489ms, do: exit-tasks, code: 1, target: "holder(alloc=major[0])", optional: true}
  - {round: 1, at: 125491ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 151350ms, do: set-quota, name: rivals, job: major, memory: 600, optional: true}
  - {round: 1, at: 153114ms, do: exit-tasks, code: 1, target: "holder(alloc=major[0])", optional: true}
  - {round: 1, at: 155326ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 169869ms, do: set-quota, name: rivals, job: major, memory: 500, optional: true}
  - {round: 1, at: 170255ms, do: register-job, job: major, optional: true}
  - {round: 1, at: 170996ms, do: exit-tasks, code: 1, target: "holder(alloc=major[0])", optional: true}
  - {round: 1, at: 171771ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 190725ms, do: set-quota, name: rivals, job: major, memory: 500, optional: true}
  - {round: 1, at: 190905ms, do: scale-job, job: minor, count: 4, optional: true}
  - {round: 1, at: 191370ms, do: exit-tasks, code: 1, target: "holder(alloc=major[0])", optional: true}
  - {round: 2, at: 1206ms, do: stop-job, job: system-3, purge: true, optional: true}
  - {round: 2, at: 1233ms, do: register-job, job: system-1, optional: true}
  - {round: 2, at: 16690ms, do: register-job, job: system-3, optional: true}
  - {round: 2, at: 17591ms, do: stop-job, job: system-1, optional: true}
  - {round: 2, at: 22864ms, do: stop-job, job: service-2, purge: true, optional: true}
  - {round: 2, at: 22924ms, do: register-job, job: system-1, optional: true}
  - {round: 2, at: 35391ms, do: register-job, job: service-2, optional: true}
  - {round: 2, at: 36039ms, do: stop-job, job: system-3, purge: true, optional: true}
  - {round: 2, at: 58154ms, do: register-job, job: system-3, optional: true}
  - {round: 3, at: 20525ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 3, at: 38744ms, do: set-quota, name: rivals, job: major, memory: 600, optional: true}
  - {round: 3, at: 38790ms, do: scale-job, job: minor, count: 4, optional: true}
  - {round: 3, at: 39501ms, do: register-job, job: major, optional: true}
  - {round: 3, at: 41234ms, do: exit-tasks, code: 1, target: "holder(alloc=major[0])", optional: true}
  - {round: 3, at: 45808ms, do: stop-job, job: major, optional: true}
phases:
  - {name: chaos, for: 237s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 82s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 117s}
  - {name: liveness, converge: 15m}
