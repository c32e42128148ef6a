# The new version of a system job excludes the third node. If that node were chosen for the canary,
# it would lose the old version and get it back without end.
format: sim/1
name: an-excluded-node-takes-no-canary

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      hcl: |
        job "logs" {
          type = "system"
          update {
            canary           = 100
            auto_promote     = true
            min_healthy_time = "2s"
          }
          group "main" {
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: pause-evaluations, target: leader}
  - {at: 21s, do: register-job, job: logs}
  - {at: 22s, do: register-job, job: logs, change: constraint}
  - {at: 23s, do: register-job, job: logs, change: constraint}
  - {at: 24s, do: register-job, job: logs, change: constraint}
  - {at: 25s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 3m}]

check:
  sometimes: ["deployment.canaries(logs) == 1"]
  eventually: ["alloc.current(logs) == 2 && tasks.running(logs) == 2"]
  always: ["alloc.complete(logs) <= 3"]
