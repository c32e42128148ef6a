# One plan places a canary and a replacement with the same name. The promoted canary is later
# drained without room for a successor, and a rolling restart must wait for it.
format: sim/1
name: a-migrated-canary-uses-the-budget
seed: 80403
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 3, retry_join: names}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 4}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]
  knobs: {election_timeout: 3s, tick: 500ms, heartbeat_ttl: 5s, acl: true, snapshot_entries: 35, trailing_entries: 1, max_inflight_messages: 2, nodes_per_lane: 1}
world:
  net: {default: {delay: exp(min=0.2ms; mean=6ms)}}
  tasks: {start: uniform(5ms..1501ms), stop: uniform(0s..42s), destroy: uniform(0s..3s)}
load:
  - job:
      at: 2s
      may_wait: true
      hcl: |
        job "service-1" {
          type = "service"
          group "main" {
            count = 4
            update {
              canary = 2
              auto_promote = true
              max_parallel = 1
              auto_revert = false
              stagger = "3s"
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
              delay = "4s"
              interval = "1m"
            }
            reschedule {
              attempts = 1
              interval = "1h"
              unlimited = false
              delay = "11s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "4s"
              healthy_deadline = "30s"
            }
            network {
              mode = "bridge"
              port "http" {
                to = 80
                static = 8080
              }
            }
            task "app" {
              driver = "exec"
              service {
                name = "api"
                port = "http"
                tags = ["v1"]
              }
              consul {
              }
              user = "app"
              env {
                NODE = "${node.unique.name}"
              }
              logs {
                max_files = 2
              }
              action "flush" {
                command = "flush"
              }
              resources {
                cpu = 1500
                memory = 1500
              }
            }
          }
        }
timeline:
  - {round: 1, at: 15773ms, do: fail-consul, outage: flaky, for: 5s, optional: true}
  - {round: 1, at: 16171ms, do: register-job, job: service-1, optional: true}
  - {round: 1, at: 40608ms, do: scale-job, job: service-1, count: 3, optional: true}
  - {round: 1, at: 53228ms, do: restart-job, job: service-1, optional: true}
  - {round: 1, at: 83462ms, do: restart-job, job: service-1, optional: true}
  - {round: 1, at: 83544ms, do: drain, target: "holder(alloc=service-1[2])", for: 105s, optional: true}
  - {round: 2, at: 16890ms, do: promote, job: service-1, optional: true}
  - {round: 2, at: 16910ms, do: register-job, job: service-1, optional: true}
  - {round: 2, at: 16936ms, do: pause-deployment, job: service-1, optional: true}
  - {round: 2, at: 16995ms, do: drain, target: node(1), deadline: 0s, for: 7s, optional: true}
  - {round: 2, at: 43837ms, do: fail-deployment, job: service-1, optional: true}
  - {round: 2, at: 45171ms, do: drain, target: nodes, deadline: 0s, for: 2s, optional: true}
  - {round: 2, at: 48144ms, do: fill-disk, target: nodes, for: 8s, optional: true}
  - {round: 2, at: 48260ms, do: crash, target: node(1), restart: 1s, optional: true}
  - {round: 2, at: 48906ms, do: kill, target: node(1), optional: true}
  - {round: 2, at: 49437ms, do: register-job, job: service-1, optional: true}
  - {round: 2, at: 78886ms, do: restart-job, job: service-1, optional: true}
  - {round: 2, at: 79189ms, do: drain, target: "holder(alloc=service-1[1])", for: 15s, optional: true}
phases:
  - {name: chaos, for: 189s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 130s}
  - {name: liveness, converge: 15m}
