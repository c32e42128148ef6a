# Two servers swap their disks, so two addresses lead to one server. Once every address has failed,
# the node may go back to the one that failed first.
format: sim/1
name: node-retries-its-oldest-failure-after-swapped-disks
seeds: 1..12
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, sick_devices: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {}
world:
  net: {default: {delay: exp(min=0.2ms; mean=26ms)}, wire: true}
  disk: {default: {fsync: uniform(1ms..6ms)}}
  tasks: {start: uniform(5ms..2253ms), render: uniform(0s..3s)}
load:
  - job:
      at: 2s
      hcl: |
        job "system-1" {
          namespace = "team"
          group "main" {
            update {
              canary = 50
              max_parallel = 2
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 2
              mode = "delay"
              delay = "4s"
              interval = "20s"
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
              vault {
                change_mode = "signal"
                change_signal = "SIGHUP"
              }
              template {
                data = "config"
                destination = "local/config"
                splay = "0s"
                change_mode = "restart"
              }
              resources {
                cores = 2
                memory = 64
              }
            }
          }
        }
timeline:
  - {round: 1, at: 47931ms, do: wipe, target: leader, optional: true}
  - {round: 1, at: 73335ms, do: swap-disks, target: leader, optional: true}
phases:
  - {name: chaos, for: 108s}
  - {name: liveness, converge: 15m}
