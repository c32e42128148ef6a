# One plan replaces canaries and allocations of the old version in turn. The old version's
# replacements must not push the later canaries to one side.
format: sim/1
name: rescheduled-canaries-spread-among-themselves
seed: 2
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 4, racks: 2}]}

load:
  - job:
      at: 1s
      hcl: |
        job "web" {
          group "main" {
            count = 4
            spread {
              attribute = "${meta.rack}"
            }
            update {
              canary           = 4
              auto_promote     = true
              min_healthy_time = "20s"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              unlimited      = true
              delay          = "8s"
              delay_function = "constant"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 40s, do: register-job, job: web}
  - {at: 45s, do: exit-tasks, target: nodes, code: 1}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "alloc.failed(web) >= 8"
    - "mark(probe.scheduler.old_version_placed_among_canaries)"
