# The port of one node is held by a task that needs 25 s to stop. A new job goes to the other node,
# and starts at once.
format: sim/1
name: a-new-job-avoids-a-stopping-holder
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 2}]}
world: {tasks: {stop: 25s}}

load:
  - job:
      at: 1s
      hcl: |
        job "old" {
          group "g" {
            network {
              port "p" {
                static = 8080
              }
            }
            task "t" {
              driver = "exec"
              kill_timeout = "30s"
            }
          }
        }
  - job: {id: other, at: 10s}
  - job:
      at: 32s
      hcl: |
        job "new" {
          group "g" {
            network {
              port "p" {
                static = 8080
              }
            }
            task "t" {
              driver = "exec"
              kill_timeout = "30s"
            }
          }
        }

timeline:
  - {id: stop, at: 30s, do: stop-job, job: old}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 20m}

check:
  always:
    - "mark(step.stop) -> tasks.running(new) == 1 within 6s"
