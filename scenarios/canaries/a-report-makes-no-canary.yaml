# A canary is updated in place while its node is paused, and joins the next deployment as an
# ordinary member. The late report of the node must not make it a canary again.
format: sim/1
name: a-report-makes-no-canary

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update { canary = 1 }
            service { provider = "nomad" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 31s, do: register-job, job: logs}
  - {at: 57s, do: pause, for: 9s, target: nodes}
  - {at: 57s, do: register-job, job: logs, change: action}
  - {at: 59s, do: register-job, job: logs, change: constraint}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["job.version(logs) == 1 && deployment.canaries(logs) == 1"]
