# Both groups have a failed allocation of a failed deployment. The next version must replace both,
# although its canaries still await their promotion.
format: sim/1
name: a-new-deployment-replaces-failures-in-every-group

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          update {
            canary           = 1
            min_healthy_time = "20s"
          }
          group "back" {
            count = 2
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "5s" }
            task "app" { driver = "exec" }
          }
          group "front" {
            count = 2
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "5s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 8s, do: fail-deployment, job: web}
  - {at: 10s, do: exit-tasks, target: node(1), code: 1}
  - {at: 30s, do: register-job, job: web}
  - {at: 70s, do: promote, job: web, optional: true}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.failed(web) >= 2 && deployment.canaries(web) > 0"]
