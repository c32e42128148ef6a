# A follower knows its leader, but not yet the cluster's first feature level. It holds a request
# that needs that level, and pauses between its retries.
format: sim/1
name: a-follower-holds-a-request-without-spinning
seed: 666870510
cluster:
  servers: {}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {election_timeout: 2s, acl: true, max_message_bytes: 0, max_inflight_messages: 1}
world:
  net: {default: {delay: exp(min=0.2ms; mean=17ms)}}
  disk: {default: {fsync: uniform(1ms..138ms)}}
  scheduler: {plan: uniform(1ms..2s)}
  tasks: {start: uniform(5ms..343ms), stop: uniform(0s..37s), fetch: uniform(1s..30s)}
load:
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
        job "left" {
          namespace = "left"
          all_at_once = true
          group "main" {
            count = 1
            network {
              port "http" {
                static = 7070
              }
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "7s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            update {
              max_parallel = 2
              auto_revert = true
              stagger = "3s"
              min_healthy_time = "2s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            task "app" {
              driver = "exec"
              resources {
                memory = 100
                cpu = 50
              }
            }
          }
        }
  - {client: {kind: tenant, rate: 1/3s}}
timeline: []
phases:
  - {name: chaos, for: 20s}
  - {name: liveness, converge: 30m}
check:
  sometimes: ["mark(probe.server.follower_awaits_first_level)"]
budget: {sim: 1h}
