# A system job fails on every node, and its poststop task never ends. Each remedy works, but its
# evaluation starts the next failure on another node. The operator must come to an end.
format: sim/1
name: a-system-job-that-always-fails-lets-the-operator-rest

cluster: {servers: 1, nodes: [{count: 4}]}

load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 15s}}
  - job:
      tasks: [{name: app, run_for: 1s, exit_code: 1}, {name: tidy, run_for: never}]
      hcl: |
        job "web" {
          type = "system"
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "app" { driver = "exec" }
            task "tidy" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }

timeline:
  - {at: 10s, do: stop-allocations, target: node(1)}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 20m}]

check:
  sometimes:
    - "mark(remedy.predecessor)"
