# A canary with a migrated disk is replaced on another node, which is then cut off. A restore brings
# the first canary back. It must not start before that node has confirmed the restore.
format: sim/1
name: a-restored-canary-waits-for-its-later-copy

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              min_healthy_time = "1s"
            }
            ephemeral_disk { migrate = true }
            shutdown_delay = "5s"
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(3), for: 32s}
  - {at: 3s, do: make-ineligible, target: node(2), for: 12s}
  - {at: 16s, do: make-ineligible, target: node(1), for: 60s}
  - {at: 20s, do: register-job, job: web}
  - {at: 30s, do: save-snapshot}
  - {at: 36s, do: drain, target: node(2), for: 15s}
  - {at: 55s, do: partition, target: node(3), for: 10s}
  - {at: 56s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  always:
    - "tasks.running(web) <= 2"
  sometimes:
    - "deployment.unpromoted(web) == 1 && alloc.pending(web) == 1"
