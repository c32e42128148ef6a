# A new version starts with a canary, is promoted, and replaces the other instance. `sim explore`
# branches from each state of this wait.
format: sim/1
name: waits-of-a-rollout

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            shutdown_delay = "2s"
            update {
              canary = 1
              auto_revert = true
              min_healthy_time = "3s"
              healthy_deadline = "30s"
              progress_deadline = "1m"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 12s, do: register-job, job: web}
  - {at: 20s, do: promote, job: web}

phases: [{name: chaos, for: 35s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.unpromoted(web) == 1 && deployment.healthy(web) == 1"
  eventually:
    - "alloc.current(web) == 2"
