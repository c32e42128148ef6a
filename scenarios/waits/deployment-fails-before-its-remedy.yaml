# A deployment fails by itself while `deployment fail` is on its way. The wait then names another
# command, which ends it.
format: sim/1
name: deployment-fails-before-its-remedy
seed: 625672690
budget:
  sim: 1000h
  events: 1000000000
  wall: 300s
cluster:
  servers: 1
  nodes: [{count: 4, cpu: 2}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: 20s}
world:
  scheduler: {plan: uniform(1ms..104ms)}
  tasks: {start: uniform(5ms..707ms)}
load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 18s}}
  - job:
      tasks: [{name: app}, {name: tidy, run_for: never}]
      may_wait: true
      hcl: |
        job "web" {
          type = "service"
          group "main" {
            count = 2
            update {
              min_healthy_time = "1s"
              healthy_deadline = "20s"
              progress_deadline = "0s"
              max_parallel = 2
              canary = 1
              auto_promote = true
            }
            migrate {
              min_healthy_time = "1s"
              healthy_deadline = "20s"
            }
            reschedule {
              attempts = 0
              interval = "24h"
              unlimited = false
              delay = "30s"
              delay_function = "constant"
            }
            allow_overlap = true
            disconnect {
              lost_after = "6h"
              replace = false
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "5s"
              interval = "24h"
            }
            network {
              port "http" {
              }
            }
            task "app" {
              driver = "exec"
              kill_timeout = "24h"
              template {
                data = "config"
                destination = "local/settings"
              }
              resources {
                cpu = 100
                memory = 64
              }
            }
            task "tidy" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              template {
                data = "config"
                destination = "local/settings"
              }
              lifecycle {
                hook = "poststop"
              }
            }
          }
        }
  - job:
      tasks: [{name: app, stop_time: 7s, ready_after: 7s}, {name: tidy, needs_variable: tidy}, {name: init, run_for: 8s}]
      may_wait: true
      hcl: |
        job "api" {
          type = "service"
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "40s"
              progress_deadline = "1m"
              max_parallel = 1
              canary = 1
              auto_promote = true
            }
            migrate {
              min_healthy_time = "1s"
              healthy_deadline = "40s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "30s"
              delay_function = "constant"
            }
            disconnect {
              lost_after = "2m"
              replace = false
            }
            restart {
              attempts = 1
              mode = "fail"
              delay = "2s"
              interval = "1h"
            }
            network {
              port "http" {
              }
            }
            task "app" {
              driver = "exec"
              kill_timeout = "41s"
              template {
                data = "config"
                destination = "local/settings"
              }
              shutdown_delay = "2h"
              resources {
                cpu = 100
                memory = 64
              }
              service {
                name = "web"
                provider = "nomad"
                port = "http"
                check {
                  type = "tcp"
                  interval = "10s"
                  timeout = "1s"
                }
              }
            }
            task "tidy" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              template {
                data = "config"
                destination = "local/settings"
              }
              restart {
                attempts = 1
                mode = "fail"
                delay = "4s"
                interval = "2m"
              }
              lifecycle {
                hook = "poststop"
              }
            }
            task "init" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              template {
                data = "config"
                destination = "local/settings"
              }
              lifecycle {
                hook = "prestart"
              }
            }
          }
        }
timeline:
  - {round: 1, at: 79516ms, do: promote, job: web, optional: true}
  - {round: 1, at: 79517ms, do: register-job, job: api, optional: true}
  - {round: 1, at: 80378ms, do: pause-deployment, job: api, optional: true}
  - {round: 1, at: 90683ms, do: register-job, job: web, optional: true}
  - {round: 1, at: 93961ms, do: drain, target: node(4), for: 151s, optional: true}
  - {round: 1, at: 95812ms, do: partition, target: "holder(alloc=api[0])", for: 69s, optional: true}
  - {round: 1, at: 104302ms, do: drain, target: "holder(alloc=api[0])", deadline: 11s, for: 38s, optional: true}
  - {round: 1, at: 105090ms, do: drain, target: node(3), for: 121s, optional: true}
  - {round: 1, at: 105104ms, do: partition, target: "holder(alloc=web[0])", for: 63s, optional: true}
phases:
  - {name: chaos, for: 253s}
  - {name: liveness, converge: 5400s}
check:
  sometimes: ["mark(probe.checks.remedy_outdated)"]
