# One instance of a new version lacks a node. Failing the deployment would begin that of a revert,
# during which the job cannot be scaled. The command of the wait must be accepted and end it.
format: sim/1
name: a-revert-would-block-the-scaling-of-a-remedy

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              auto_revert      = true
              min_healthy_time = "1s"
            }
            network {
              port "http" { static = 80 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 15s, do: drain, target: node(2), deadline: 0s}
  - {at: 20s, do: register-job, job: web, in_place: true}
  - {at: 30s, do: end-wait, kind: capacity}

phases: [{name: chaos, for: 35s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.capacity)"]
