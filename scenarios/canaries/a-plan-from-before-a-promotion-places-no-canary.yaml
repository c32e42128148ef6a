# A canary is promoted while the plan for its replacement is computed. That replacement must not be a
# canary, or the end of the deployment would stop it.
format: sim/1
name: a-plan-from-before-a-promotion-places-no-canary

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              min_healthy_time = "1s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2)}
  - {at: 19s, do: make-eligible, target: node(2)}
  - {at: 19s, do: make-ineligible, target: node(1)}
  - {at: 20s, do: register-job, job: web}
  - {at: 39s, do: make-eligible, target: node(1)}
  - {at: 45s, do: purge-node, target: node(2)}
  - {at: 46s, do: promote, job: web}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(deployment.promoted) && tasks.running(web) == 2"]
