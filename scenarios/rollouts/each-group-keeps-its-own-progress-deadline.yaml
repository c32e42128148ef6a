# A drain has left one instance unplaced, and an update lacks room. That group's deadline of 50 s
# holds, although the other group would allow ten minutes.
format: sim/1
name: each-group-keeps-its-own-progress-deadline

cluster:
  servers: 1
  nodes: [{count: 2, cpu: 4}]
load:
  - job:
      at: 4s
      may_wait: true
      hcl: |
        job "service-2" {
          group "main" {
            task "app" {
              driver = "exec"
              resources {
                cpu = 1900
              }
            }
          }
          group "other" {
            count = 2
            update {
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 1900
              }
            }
          }
        }
timeline:
  - {round: 1, at: 19s, do: drain, target: node(1)}
  - {round: 2, at: 9s, do: register-job, job: service-2}
phases:
  - {name: chaos, for: 138s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 84s}
  - {name: liveness, converge: 15m}
