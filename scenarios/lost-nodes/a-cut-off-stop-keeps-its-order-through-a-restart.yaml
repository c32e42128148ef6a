# A node without servers stops a batch allocation, and its agent restarts while the leader task is
# still stopping. The other task must keep waiting for its turn.
format: sim/1
name: a-cut-off-stop-keeps-its-order-through-a-restart

cluster: {servers: 1, nodes: [{count: 1}]}
world:
  tasks: {stop: 50s}

load:
  - job:
      at: 5s
      run_for: 150s
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect { stop_on_client_after = "23s" }
            task "front" {
              driver       = "exec"
              leader       = true
              kill_timeout = "30s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: crash, target: server(1), restart: 60s}
  - {at: 45s, do: kill, target: nodes}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 15m}]

check:
  sometimes:
    - "alloc.failed(report) == 1"
