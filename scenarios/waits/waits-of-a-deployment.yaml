# A deployment waits for its promotion, the next one is paused, and that one then fails. The operator
# ends each wait. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-deployment

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              min_healthy_time = "2s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: register-job, job: web}
  - {at: 18s, do: end-wait, kind: promotion}
  - {at: 25s, do: register-job, job: web}
  - {at: 26s, do: pause-deployment, job: web}
  - {at: 30s, do: end-wait, kind: deployment}
  - {at: 35s, do: fail-deployment, job: web}
  - {at: 40s, do: end-wait, kind: deployment}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(remedy.promotion)", "count(remedy.deployment) == 2"]
  eventually: ["alloc.running(web) == 1"]
