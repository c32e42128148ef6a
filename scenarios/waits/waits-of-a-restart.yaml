# The instances of a job restart one at a time. `sim explore` branches from each state of this wait.
format: sim/1
name: waits-of-a-restart

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { min_healthy_time = "3s" }
            task "app" {
              driver = "exec"
              shutdown_delay = "2s"
            }
          }
        }

timeline:
  - {at: 12s, do: restart-job, job: web}

phases: [{name: chaos, for: 35s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(job.restarted) && tasks.running(web) == 2"
  eventually:
    - "count(task.started) == 6"
