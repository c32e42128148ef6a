# The leader task, the main task and the sidecar each need 29 s, and stop in turn. The replacement
# waits for all three.
format: sim/1
name: stop-on-client-after-waits-for-every-stage
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}
world: {tasks: {stop: 29s}}

load:
  - job:
      hcl: |
        job "db" {
          group "g" {
            disconnect {
              stop_on_client_after = "30s"
            }
            task "front" {
              driver = "exec"
              kill_timeout = "30s"
              leader = true
            }
            task "work" {
              driver = "exec"
              kill_timeout = "30s"
            }
            task "store" {
              driver = "exec"
              kill_timeout = "30s"
              lifecycle {
                hook = "prestart"
                sidecar = true
              }
            }
          }
        }

timeline:
  - {id: cut, at: 40s, do: partition, target: "holder(alloc=db[0])", for: 5m}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 3"
    - "mark(step.cut) -> count(task.started) == 6 within 160s"
