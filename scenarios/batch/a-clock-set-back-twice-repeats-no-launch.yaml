# Below level 4 the state keeps a launch time that lies in the future. The leader's clock is set back
# twice and then corrected. The leader must not launch the job in a loop, which would use up the budget.
format: sim/1
name: a-clock-set-back-twice-repeats-no-launch
budget: {events: 20000}

cluster: {servers: {count: 1, level: 3}, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      run_for: 2s
      hcl: |
        job "report" {
          type = "batch"
          periodic {
            crons = ["*/30 * * * * * *"]
          }
          task "app" {
            driver = "exec"
          }
        }

timeline:
  - {at: 20s, do: jump-clock, target: leader, by: 24h, for: 20s}
  - {at: 70s, do: jump-clock, target: leader, by: -24h, for: 25s}

phases:
  - {name: chaos, for: 130s}
  - {name: liveness, converge: 2m}
