# An operator evaluates a finished launch, which is pending again when the next one is due.
format: sim/1
name: a-revived-launch-skips-the-next-one
seed: 8
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 1s
      run_for: 30s
      hcl: |
        job "report" {
          type = "batch"
          periodic {
            crons            = ["*/30 * * * * * *"]
            prohibit_overlap = true
          }
          group "main" {
            task "app" {
              driver = "exec"
            }
          }
        }
  - client: {kind: operator, rate: 1/5s}

phases:
  - {name: chaos, for: 400s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "job.children.dead(report) >= 2"
    - "mark(probe.control.finished_launch_pending_again)"
