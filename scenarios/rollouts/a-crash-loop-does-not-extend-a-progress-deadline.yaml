# A deployment waits for a drained instance that has no place. Another instance crashes in a
# loop, which is no progress, so the deployment fails at its deadline.
format: sim/1
name: a-crash-loop-does-not-extend-a-progress-deadline

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "web" {
          constraint {
            distinct_hosts = true
          }
          group "main" {
            count = 3
            update {
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            restart {
              attempts = 1
              mode = "delay"
              delay = "4s"
              interval = "20s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: stop-job, job: web}
  - {at: 25s, do: register-job, job: web, broken: true}
  - {at: 30s, do: register-job, job: web}
  - {at: 33s, do: drain, target: "holder(alloc=web[2])", deadline: 1s}

phases: [{name: chaos, for: 4m}, {name: liveness, converge: 2m}]

check:
  sometimes: ["deployment.failed(web) == 1"]
