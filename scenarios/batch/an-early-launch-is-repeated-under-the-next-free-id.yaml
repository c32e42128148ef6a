# The leader's clock is ahead, so it launches a periodic job early. It repeats a launch at its correct time.
# The ID of that second is taken, so the repetition gets the next one.
format: sim/1
name: an-early-launch-is-repeated-under-the-next-free-id

cluster: {servers: 3, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      run_for: 2s
      hcl: |
        job "report" {
          type = "batch"
          periodic {
            crons = ["* * * * *"]
          }
          task "app" {
            driver = "exec"
          }
        }

timeline:
  - {at: 10s, do: jump-clock, target: leader, by: 95s, for: 80s}

phases:
  - {name: chaos, for: 130s}
  - {name: liveness, converge: 2m}

check:
  sometimes: ["job.children(report) >= 4"]
