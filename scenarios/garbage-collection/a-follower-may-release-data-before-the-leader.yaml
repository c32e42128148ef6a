# A promotion stops a failed allocation whose data a replacement could have needed. Its node hears
# that from a follower, and removes the files before the leader has applied the entry.
format: sim/1
name: a-follower-may-release-data-before-the-leader
seed: 204500426
cluster:
  servers: {}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {election_timeout: 3s, tick: 500ms, acl: true, gc_max_allocs: 3}
world:
  net: {default: {delay: exp(min=0.2ms; mean=8ms)}}
  clock: {offset: 15ms, drift_ppm: 145}
  disk: {default: {fsync: uniform(1ms..131ms)}}
  tasks: {start: uniform(5ms..972ms), stop: uniform(0s..7s), destroy: uniform(0s..6s)}
load:
  - job:
      at: 6s
      hcl: |
        job "service-1" {
          group "main" {
            count = 4
            constraint {
              attribute = "${meta.fast}"
              value = "yes"
            }
            update {
              canary = 1
              min_healthy_time = "3s"
              healthy_deadline = "30s"
            }
            restart {
              attempts = 0
            }
            reschedule {
              delay = "11s"
            }
            task "init" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
              }
            }
            task "app" {
              driver = "docker"
              schedule {
                cron {
                  start = "2 * * * * *"
                  end = "1 *"
                }
              }
            }
          }
        }
  - job:
      at: 1s
      run_for: 7s
      hcl: |
        job "batch-2" {
          type = "batch"
          datacenters = ["dc1"]
          affinity {
            attribute = "${meta.rack}"
            value = "r2"
          }
          group "main" {
            count = 3
            task "init" {
              driver = "exec"
              lifecycle {
                hook = "prestart"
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
              driver = "docker"
              identity {
                name = "api"
                aud = ["example.com"]
                file = true
                ttl = "27s"
              }
            }
          }
        }
  - job:
      at: 2s
      hcl: |
        job "system-3" {
          type = "system"
          group "main" {
            update {
              canary = 100
              max_parallel = 2
              min_healthy_time = "4s"
              healthy_deadline = "30s"
            }
            restart {
              delay = "1s"
            }
            task "announce" {
              driver = "exec"
              lifecycle {
                hook = "poststart"
              }
            }
            task "app" {
              driver = "docker"
              kill_timeout = "3s"
            }
          }
        }
  - job:
      at: 6s
      hcl: |
        job "service-4" {
          group "main" {
            count = 3
            update {
              canary = 1
              min_healthy_time = "2s"
              healthy_deadline = "30s"
            }
            restart {
              attempts = 0
            }
            ephemeral_disk {
              migrate = true
            }
            volume "data" {
              source = "data"
            }
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              action "flush" {
                command = "flush"
              }
              resources {
                cpu = 100
                memory = 64
              }
            }
          }
        }
  - {client: {kind: tenant, rate: 1/4s}}
  - {client: {kind: lock-holder, count: 3, rate: 1/2s}}
timeline:
  - {round: 1, at: 36383ms, do: pause-tasks, target: node(2), for: 2s, optional: true}
  - {round: 1, at: 60320ms, do: pause-tasks, target: node(1), for: 8s, optional: true}
  - {round: 1, at: 63965ms, do: signal-tasks, target: nodes, optional: true}
  - {round: 1, at: 83885ms, do: pause-tasks, target: node(1), for: 4s, optional: true}
  - {round: 1, at: 125688ms, do: pause-tasks, for: 8s, target: nodes, task: app, optional: true}
  - {round: 1, at: 143127ms, do: kill, target: nodes, optional: true}
  - {round: 2, at: 893ms, do: register-job, job: service-1, optional: true}
  - {round: 2, at: 5303ms, do: exit-tasks, target: nodes, code: 1, optional: true}
  - {round: 2, at: 5865ms, do: promote, job: service-1, optional: true}
  - {round: 2, at: 5870ms, do: register-job, job: system-3, optional: true}
  - {round: 2, at: 13104ms, do: drain, target: node(3), deadline: 0s, for: 9s, optional: true}
  - {round: 2, at: 13238ms, do: promote, job: system-3, optional: true}
  - {round: 2, at: 14186ms, do: register-job, job: service-4, optional: true}
  - {round: 2, at: 19607ms, do: promote, job: service-4, optional: true}
phases:
  - {name: chaos, for: 144s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 54s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["job.version(service-4) == 1"]
