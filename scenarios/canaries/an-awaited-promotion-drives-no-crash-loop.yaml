# A broken canary of a system job waits on a node that is cut off. It crashes once the node is back,
# while the next version's canary awaits its promotion. Each evaluation replaces the failure at once,
# so the failure must not cause the next evaluation.
format: sim/1
name: an-awaited-promotion-drives-no-crash-loop
seed: 3

cluster:
  servers: 1
  nodes: [{count: 3, cpu: 4}, {count: 2, cpu: 2, mem: 4GiB, datacenter: dc2}]
  knobs: {election_timeout: 3s, tick: 500ms, heartbeat_ttl: 20s, snapshot_entries: 17, trailing_entries: 8, eager_appends: true}
world:
  scheduler: {plan: uniform(1ms..634ms)}
load:
  - job:
      at: 9s
      may_wait: true
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update {
              canary = 50
              max_parallel = 1
              min_healthy_time = "2s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
timeline:
  - {at: 42s, do: partition, target: "node(4)", for: 143s}
  - {at: 71s, do: register-job, job: logs, broken: true}
  - {at: 95s, do: register-job, job: logs}
phases:
  - {name: chaos, for: 186s}
  - {name: rest, converge: 300s}
  - {name: chaos, for: 41s}
  - {name: liveness, converge: 300s}
check:
  sometimes:
    - "job.version(logs) == 2 && deployment.unpromoted(logs) == 1 && alloc.failed(logs) > 0"
  always: ["alloc.failed(logs) <= 50"]
