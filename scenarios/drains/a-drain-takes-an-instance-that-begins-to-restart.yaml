# A drain moves an instance before two restarts are committed. That order and the instance's own
# restart then share a commit. The drain stops nothing that serves, so the restarts' limit applies.
format: sim/1
name: a-drain-takes-an-instance-that-begins-to-restart

cluster: {servers: 3, nodes: [{count: 4}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { max_parallel = 3 }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 40s, do: hold, messages: allocation-report, from: node(1), for: 1150ms}
  - {at: 40s, do: hold, messages: allocation-report, from: [node(2), node(3), node(4)], for: 1050ms}
  - {at: 40s, do: restart-job, job: web}
  - {at: 41s, do: hold, messages: append-response, for: 200ms}
  - {at: 41s, do: drain, target: node(1)}
  - {at: 41100ms, do: drop, messages: append, for: 400ms}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.checks.restart_and_drain_in_one_change)"
