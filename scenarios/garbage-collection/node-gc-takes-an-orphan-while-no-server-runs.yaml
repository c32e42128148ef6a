# An operator may remove an orphan's files with `node gc`, also while no server runs.
format: sim/1
name: node-gc-takes-an-orphan-while-no-server-runs

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 2s, stop: 25s}}

load:
  - job:
      at: 20s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver       = "exec"
              kill_timeout = "30s"
            }
          }
        }

timeline:
  - {at: 15s, do: save-snapshot}
  - {at: 21s, do: restore-snapshot}
  - {at: 29s, do: kill, target: leader, restart: 2s}
  - {at: 30s, do: collect-allocations, target: nodes}
  - {at: 35s, do: restore-snapshot}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(allocation.collected)"]
