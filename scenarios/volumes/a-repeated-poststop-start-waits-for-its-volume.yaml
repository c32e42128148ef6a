# A node reboots while a poststop task starts. The agent repeats that start only after the plugin
# has attached the host volume again.
format: sim/1
name: a-repeated-poststop-start-waits-for-its-volume
seed: 82802
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2}]
  knobs: {}
world:
  net: {default: {delay: exp(min=0.2ms; mean=37ms)}, wire: true}
  tasks: {start: uniform(5ms..1721ms), stop: uniform(0s..1s)}
load:
  - job:
      hcl: |
        job "service-1" {
          group "main" {
            constraint {
              attribute = "${meta.rack}"
              value = "r1"
            }
            restart {
              attempts = 2
              mode = "fail"
              delay = "4s"
              interval = "1m"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "6s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "4s"
              healthy_deadline = "30s"
            }
            disconnect {
              stop_on_client_after = "29s"
            }
            volume "data" {
              type = "host"
              source = "data"
              read_only = true
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              kill_timeout = "4s"
              kill_signal = "SIGTERM"
              resources {
                cores = 1
                memory = 256
              }
            }
          }
        }
  - job:
      at: 2s
      may_wait: true
      vault: {token_ttl: 56s, token_max_ttl: 63s, lease_ttl: 31s}
      hcl: |
        job "service-2" {
          type = "service"
          group "main" {
            count = 4
            update {
              max_parallel = 2
              auto_revert = false
              stagger = "3s"
              min_healthy_time = "2s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "4s"
              interval = "1m"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "8s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            migrate {
              max_parallel = 1
              min_healthy_time = "5s"
              healthy_deadline = "30s"
            }
            volume "data" {
              type = "host"
              source = "data"
              access_mode = "single-node-single-writer"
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
            task "worker" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              vault {
                change_mode = "noop"
              }
              resources {
                cpu = 1500
                memory = 1500
              }
            }
          }
        }
  - {client: {kind: volume-operator, rate: 1/4s}}
timeline:
  - {round: 2, at: 8617ms, do: drain, target: nodes, deadline: 0s, for: 11s, optional: true}
  - {round: 2, at: 10459ms, do: crash, target: node(1), restart: 1s, optional: true}
phases:
  - {name: chaos, for: 223s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 241s}
  - {name: liveness, converge: 15m}
