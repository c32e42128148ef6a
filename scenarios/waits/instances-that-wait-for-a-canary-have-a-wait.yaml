# A new version raises the count and has a canary that takes long to be healthy. The new instances
# wait for its promotion, and a wait must say so.
format: sim/1
name: instances-that-wait-for-a-canary-have-a-wait

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              auto_promote     = true
              min_healthy_time = "40s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 60s, do: register-job, job: web, count: 4}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.unpromoted(web) == 1 && alloc.running(web) == 2"
  eventually:
    - "alloc.current(web) == 4"
