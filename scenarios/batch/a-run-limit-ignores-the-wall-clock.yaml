# Batch work may run for one minute. Its node's clock is ahead at the start, jumps back, and jumps
# ahead again while the agent is down. The work runs for its minute, and no longer.
format: sim/1
name: a-run-limit-ignores-the-wall-clock

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 10s
      run_for: 1h
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            max_run_duration = "1m"
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 5s, do: jump-clock, target: nodes, by: 6m}
  - {at: 20s, do: jump-clock, target: nodes, by: -20m}
  - {at: 30s, do: kill, target: nodes, restart: 3s}
  - {at: 31s, do: jump-clock, target: nodes, by: 30m}
  - {at: 50s, do: jump-clock, target: nodes, by: -1h}
  - {id: overdue, at: 80s, do: jump-clock, target: nodes, by: 44m}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 2m}]

check:
  always:
    - "alloc.complete(report) -> mark(task.recovered)"
    - "mark(step.overdue) -> alloc.complete(report) == 1"
