# The log refuses a part of `system gc`. The rest must follow at once: five minutes later it would
# remove allocations that have ended since, whatever their age.
format: sim/1
name: forced-collection-goes-on-after-a-refusal
seed: 884700118
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {retry_join: names, bootstrap_expect: 2}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, sick_devices: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {election_timeout: 2s, tick: 500ms, key_rotation: 22s, max_message_bytes: 0, max_inflight_messages: 1, early_apply: true}
world:
  net: {default: {delay: exp(min=0.2ms; mean=13ms)}}
  scheduler: {plan: uniform(1ms..225ms)}
  tasks: {start: uniform(5ms..566ms), render: uniform(0s..3s), pull: uniform(0s..6s)}
load:
  - job:
      at: 9s
      may_wait: true
      run_for: 5s
      hcl: |
        job "sysbatch-1" {
          type = "sysbatch"
          priority = 70
          constraint {
            attribute = "${node.class}"
            value = "large"
          }
          group "main" {
            constraint {
              attribute = "${meta.fast}"
              operator = "="
              value = "yes"
            }
            restart {
              attempts = 1
              mode = "fail"
              delay = "1s"
              interval = "1m"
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
                data = "config"
                destination = "local/config"
                splay = "4s"
                change_mode = "noop"
              }
              resources {
                cpu = 100
                memory = 3000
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
              stop_on_client_after = "66s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "14s"
              max_delay = "40s"
              delay_function = "exponential"
            }
            update {
              max_parallel = 1
              auto_revert = false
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
  - {client: {kind: variable-writer, keys: 3, rate: 1/5s}}
timeline:
  - {round: 1, at: 30115ms, do: partition, target: "holder(alloc=single[0])", for: 200s, optional: true}
  - {round: 1, at: 43984ms, do: collect-garbage, optional: true}
  - {round: 1, at: 59698ms, do: collect-garbage, optional: true}
  - {round: 1, at: 86201ms, do: jump-clock, target: servers, by: 10m, for: 60s, optional: true}
  - {round: 1, at: 147316ms, do: force, site: proposal-refused, p: 66%, for: 93s, optional: true}
  - {round: 1, at: 147376ms, do: crash, target: leader, restart: 2s, optional: true}
  - {round: 1, at: 149464ms, do: register-job, job: sysbatch-1, optional: true}
  - {round: 1, at: 150305ms, do: crash-in-write, target: nodes, restart: 26ms, optional: true}
  - {round: 1, at: 151892ms, do: register-job, job: sysbatch-1, in_place: true, optional: true}
  - {round: 1, at: 152473ms, do: collect-garbage, optional: true}
  - {round: 1, at: 153302ms, do: register-job, job: sysbatch-1, change: meta, optional: true}
  - {round: 1, at: 154196ms, do: force, site: collection-cut, p: 55%, for: 10s, optional: true}
  - {round: 1, at: 154486ms, do: collect-garbage, optional: true}
  - {round: 1, at: 154505ms, do: drain, target: node(rack=r1), deadline: 0s, for: 179s, optional: true}
phases:
  - {name: chaos, for: 334s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 128s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.control.forced_collection_retried)"]
