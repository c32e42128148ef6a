# The leader's clock is set back, so that the last launch lies just over a minute in the future.
# The schedule goes on from the clock, and launches at that time again, under the next free ID.
format: sim/1
name: a-launch-is-repeated-after-the-clock-is-set-back

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      run_for: 37s
      hcl: |
        job "report" {
          type = "batch"
          periodic {
            crons            = ["*/30 * * * * * *"]
            prohibit_overlap = true
          }
          group "main" {
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 89300ms, do: jump-clock, target: leader, by: -2m, for: 65s}
  - {at: 89500ms, do: create-namespace, name: other}  # any write makes the leader read its clock

phases: [{name: chaos, for: 155s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["mark(probe.control.launch_after_wrong_clock)"]
