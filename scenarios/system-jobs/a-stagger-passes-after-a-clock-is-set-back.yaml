# The leader's clock is a day ahead for the first replacement of an update without a deployment, and
# is then set back. The second one comes a whole stagger later, although it has the earlier date.
format: sim/1
name: a-stagger-passes-after-a-clock-is-set-back

cluster: {servers: {count: 1, level: 1}, nodes: [{count: 2}]}

load:
  - job:
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: jump-clock, target: leader, by: 24h, for: 5s}
  - {at: 12s, do: register-job, job: logs}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(clock.jumped) && alloc.outdated(logs) == 1"]
