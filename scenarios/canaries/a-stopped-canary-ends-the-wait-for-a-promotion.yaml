# A healthy canary is stopped, and its replacement is not healthy yet. The servers would refuse a
# promotion, so no wait may name that command until the new canary is healthy.
format: sim/1
name: a-stopped-canary-ends-the-wait-for-a-promotion

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              min_healthy_time = "15s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 25s, do: register-job, job: web}
  - {at: 45s, do: stop-allocations, target: nodes}
  - {at: 48s, do: end-wait, kind: promotion, optional: true}
  - {at: 70s, do: end-wait, kind: promotion}

phases: [{name: chaos, for: 75s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.promotion)"]
