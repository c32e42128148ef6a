# A deployment goes on for the one group that had lacked room, and a replacement of the other group
# joins it. That one reports a signal every few seconds, but only its health causes an evaluation.
format: sim/1
name: a-group-outside-its-deployment-causes-one-evaluation

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          update {
            min_healthy_time  = "1s"
            healthy_deadline  = "30s"
            progress_deadline = "2m"
          }
          group "main" {
            task "app" {
              driver = "exec"
              identity {
                name          = "api"
                aud           = ["example.com"]
                file          = true
                ttl           = "10s"
                change_mode   = "signal"
                change_signal = "SIGHUP"
              }
            }
          }
          group "other" {
            count = 3
            network {
              port "http" { static = 80 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2)}
  - {at: 140s, do: make-eligible, target: node(2)}
  - {at: 150s, do: stop-allocations, target: node(1)}

phases: [{name: chaos, for: 260s}, {name: liveness, converge: 15m}]

check:
  always: ["job.evaluations(web) < 30"]
  sometimes: ["mark(probe.state.health_outside_deployment)"]
