# The new version of a system job fits nowhere, so no deployment starts. A node that was down
# returns, and gets the old version again.
format: sim/1
name: an-old-version-returns-without-a-deployment

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update {
              canary           = 50
              max_parallel     = 2
              min_healthy_time = "1s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: crash, target: node(1), restart: 70s}
  - at: 60s
    do: register-job
    job: logs
    may_wait: true
    hcl: |
      job "logs" {
        type = "system"
        group "main" {
          update {
            canary           = 50
            max_parallel     = 2
            min_healthy_time = "1s"
          }
          task "app" {
            driver = "exec"
            resources { memory = 900000 }
          }
        }
      }

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time > 90s && alloc.outdated(logs) == 2 && deployment.running(logs) == 0"]
