# A task is paused during the shutdown delay of a rolling restart. The group's service must return
# with its failing check, so the allocation does not become healthy.
format: sim/1
name: a-pause-in-a-rolling-restart-keeps-the-checks
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            shutdown_delay = "8s"
            update {
              min_healthy_time = "4s"
            }
            network {
              port "http" {}
            }
            service {
              name     = "web"
              provider = "nomad"
              port     = "http"
              check {
                type     = "tcp"
                interval = "3s"
                timeout  = "1s"
              }
            }
            task "app" {
              driver = "exec"
            }
            task "worker" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 2s, do: fail-checks, target: nodes, for: 45s}
  - {at: 10s, do: restart-job, job: web}
  - {at: 14s, do: pause-tasks, target: nodes, task: worker, for: 20s}

phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(task.check.failed)"
    - "mark(job.restarted)"
