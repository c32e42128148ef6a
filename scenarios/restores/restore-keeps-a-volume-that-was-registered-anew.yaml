# A volume is deregistered and registered again after the snapshot, and is in use at the restore.
# Its row and its claims must stay, or it is detached under a running task.
format: sim/1
name: restore-keeps-a-volume-that-was-registered-anew
seed: 245638226349210
budget:
  sim: 7200s
  events: 20000000
  wall: 300s
cluster:
  servers: {count: 3, retry_join: names}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, system_cores: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: 20s, acl: true, max_inflight_messages: 2, nodes_per_lane: 1, gc_max_allocs: 2}
world:
  net: {default: {delay: exp(min=0.2ms; mean=3ms)}}
  clock: {offset: 508ms, drift_ppm: 386}
  disk: {default: {fsync: uniform(1ms..331ms)}}
  tasks: {start: uniform(5ms..62ms), stop: uniform(0s..2s)}
load:
  - job:
      at: 2s
      may_wait: true
      run_for: 6s
      hcl: |
        job "batch-1" {
          type = "batch"
          priority = 70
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
          periodic {
            crons = ["0 * * * * * *"]
            prohibit_overlap = true
          }
          group "main" {
            count = 2
            restart {
              attempts = 2
              mode = "fail"
              delay = "1s"
              interval = "1m"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "constant"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-multi-writer"
            }
            network {
              port "http" {
                static = 8080
              }
              port "admin" {
                host_network = "inner"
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
              user = "app"
              env {
                NODE = "${node.unique.name}"
                TIER = "${NOMAD_META_tier}"
              }
              meta {
                tier = "${meta.rack}"
              }
              logs {
                max_files = 2
              }
              action "flush" {
                command = "flush"
              }
              resources {
                cpu = 900
                memory = 256
              }
            }
          }
          group "other" {
            count = 2
            restart {
              attempts = 2
              mode = "fail"
              delay = "1s"
              interval = "1m"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "constant"
            }
            volume "data" {
              type = "csi"
              source = "data"
              attachment_mode = "file-system"
              access_mode = "multi-node-multi-writer"
            }
            network {
              port "http" {
                static = 8080
              }
              port "admin" {
                host_network = "inner"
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
              user = "app"
              env {
                NODE = "${node.unique.name}"
                TIER = "${NOMAD_META_tier}"
              }
              meta {
                tier = "${meta.rack}"
              }
              logs {
                max_files = 2
              }
              action "flush" {
                command = "flush"
              }
              resources {
                cpu = 900
                memory = 256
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
                id = "forgetful"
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
      at: 11s
      copies: 3
      run_for: 5s
      may_wait: true
      hcl: |
        job "early" {
          type = "batch"
          priority = 30
          group "main" {
            count = 2
            task "app" {
              driver = "exec"
              resources {
                cpu = 900
                memory = 64
              }
            }
          }
        }
  - job:
      at: 7s
      copies: 3
      apart: 226ms
      run_for: 10s
      may_wait: true
      hcl: |
        job "late" {
          type = "batch"
          priority = 50
          group "main" {
            count = 1
            constraint {
              attribute = "${node.unique.name}"
              value = "node-1"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 1500
                memory = 64
              }
            }
          }
        }
  - {client: {kind: tenant, rate: 1/3s}}
  - {client: {kind: csi-operator, rate: 1/3s}}
  - {client: {kind: csi-administrator, rate: 1/11s}}
timeline:
  - {round: 1, at: 48241ms, do: save-snapshot, optional: true}
  - {round: 1, at: 48434ms, do: drain, target: "holder(alloc=writer[0])", ignore_system: true, for: 90s, optional: true}
  - {round: 1, at: 78257ms, do: collect-garbage, optional: true}
  - {round: 1, at: 90279ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 99170ms, do: kill, target: "holder(alloc=writer[0])", restart: 133s, optional: true}
  - {round: 1, at: 99378ms, do: drain, for: 60s, target: "holder(alloc=writer[0])", optional: true}
  - {round: 1, at: 102976ms, do: save-snapshot, optional: true}
  - {round: 1, at: 117866ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 134524ms, do: save-snapshot, optional: true}
  - {round: 1, at: 158132ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 161781ms, do: save-snapshot, optional: true}
  - {round: 1, at: 178855ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 178858ms, do: save-snapshot, optional: true}
  - {round: 1, at: 194187ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 201360ms, do: save-snapshot, optional: true}
  - {round: 1, at: 214604ms, do: restore-snapshot, optional: true}
  - {round: 1, at: 228995ms, do: kill, target: "holder(alloc=writer[0])", restart: 113s, optional: true}
  - {round: 1, at: 232447ms, do: kill, target: "holder(alloc=writer[0])", restart: 91s, optional: true}
  - {round: 1, at: 232493ms, do: kill, target: "holder(alloc=writer[0])", restart: 197s, optional: true}
  - {round: 1, at: 232621ms, do: drain, for: 60s, target: "holder(alloc=writer[0])", optional: true}
  - {round: 1, at: 243175ms, do: partition, target: "holder(alloc=writer[0])", for: 70s, optional: true}
  - {round: 1, at: 243237ms, do: drain, for: 60s, target: "holder(alloc=writer[0])", optional: true}
  - {round: 2, at: 137ms, do: swizzle, target: [servers, nodes], for: 193ms, optional: true}
  - {round: 2, at: 156ms, do: crash, target: "holder(alloc=writer[0])", restart: 118s, optional: true}
  - {round: 2, at: 14750ms, do: fence-node, target: nodes, optional: true}
  - {round: 2, at: 39446ms, do: fence-node, target: nodes, optional: true}
  - {round: 2, at: 39701ms, do: collect-allocations, target: node(1), optional: true}
  - {round: 2, at: 39709ms, do: register-job, job: batch-1, optional: true}
  - {round: 2, at: 39752ms, do: save-snapshot, optional: true}
  - {round: 2, at: 39783ms, do: exit-tasks, target: nodes, code: 0, optional: true}
  - {round: 2, at: 65133ms, do: collect-garbage, optional: true}
  - {round: 2, at: 65237ms, do: collect-allocations, target: nodes, optional: true}
  - {round: 2, at: 81039ms, do: restore-snapshot, optional: true}
phases:
  - {name: chaos, for: 430s}
  - {name: rest, converge: 30m}
  - {name: chaos, for: 119s}
  - {name: liveness, converge: 30m, core: random-quorum, others: cut-off}
check:
  sometimes: ["mark(probe.state.restore_keeps_volume_registered_anew)"]
