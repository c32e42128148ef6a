# A machine reboots while its tasks start, and the job is stopped before the volume is attached again.
# The leader task stops first, and the other task must not start meanwhile.
format: sim/1
name: a-stopping-allocation-starts-nothing-without-its-volume
seed: 4
cluster:
  servers: {}
  nodes: [{count: 3, cpu: 4}, {count: 1, cpu: 2, mem: 4GiB, datacenter: dc2, pool: edge}]
  knobs: {election_timeout: 2s}
world:
  tasks: {start: uniform(5ms..1950ms), pull: uniform(0s..2s)}
load:
  - job:
      at: 19s
      hcl: |
        job "store" {
          group "main" {
            volume "data" {
              source = "data"
            }
            task "worker" {
              driver = "exec"
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
            }
          }
          group "other" {
            volume "data" {
              source = "data"
            }
            task "worker" {
              driver = "exec"
            }
            task "app" {
              driver = "docker"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              leader = true
            }
          }
        }
  - {client: {kind: volume-operator, rate: 1/5s}}
timeline:
  - {at: 20404ms, do: crash, target: nodes, restart: 1s}
  - {at: 23s, do: stop-job, job: store}
phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 15m}
check:
  sometimes:
    - "mark(job.stopped)"
    - "mark(probe.client.repeated_start_awaits_volumes)"
