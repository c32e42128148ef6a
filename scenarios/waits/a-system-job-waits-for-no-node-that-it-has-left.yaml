# Two system jobs have failed on their only node. One is scaled to zero, and a new version of the other
# excludes it. No replacement is due there, so no wait may name a command that brings none.
format: sim/1
name: a-system-job-waits-for-no-node-that-it-has-left

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 20s}}
  - job:
      tasks: [{name: app, run_for: 1s, exit_code: 1}]
      may_wait: true
      hcl: |
        job "scaled" {
          type = "system"
          group "main" {
            restart { attempts = 0 }
            task "app" { driver = "exec" }
          }
        }
  - job:
      tasks: [{name: app, run_for: 1s, exit_code: 1}]
      may_wait: true
      hcl: |
        job "moved" {
          type = "system"
          group "main" {
            restart { attempts = 0 }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: scale-job, job: scaled, count: 0}
  - {at: 10s, do: register-job, job: moved, change: constraint}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(step.step2) && alloc.failed(scaled) > 0 && alloc.failed(moved) > 0"
