# An operator forces the end of finished work while its poststop task starts, which leaves the
# desired status at "run". The agent is killed, and returns without servers. It must find and stop
# that task after 5 s, and not wait for the whole stop_on_client_after.
format: sim/1
name: a-forced-stop-finds-an-unconfirmed-poststop-task

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 10s}}

load:
  - job:
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect { stop_on_client_after = "5m" }
            task "app" { driver = "exec" }
            task "upload" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
          }
        }
      tasks:
        - {name: app, run_for: 5s}
        - {name: upload, run_for: 10m}

timeline:
  - {at: 20s, do: stop-allocations, target: node(1), force: true}
  - {at: 21s, do: partition, target: node(1), for: 100s}
  - {at: 21s, do: kill, target: node(1), restart: 10s}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time > 25s && time < 45s && tasks.running(report) == 1"]
  always: ["time < 45s || time > 120s || tasks.running(report) == 0"]
