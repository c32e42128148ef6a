# An update is left without a deployment, and a drained node returns in the middle of a stagger. The
# next replacement comes one stagger after that node's, not a further stagger later.
format: sim/1
name: a-stagger-counts-from-the-last-replacement

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update {
              stagger          = "1m"
              min_healthy_time = "1s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: drain, target: node(1), for: 30s}
  - {at: 21s, do: make-ineligible, target: node(2)}
  - {at: 25s, do: register-job, job: logs}
  - {at: 40s, do: make-eligible, target: node(2)}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["deployment.successful(logs) == 2 && alloc.outdated(logs) == 1 && alloc.current(logs) == 2"]
