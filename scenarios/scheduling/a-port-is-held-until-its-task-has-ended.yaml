# A job is purged and collected while its task needs 25 s to stop. Another job, which needs what
# that task holds, starts right after the end.
format: sim/1
name: a-port-is-held-until-its-task-has-ended
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1, devices: 1}]}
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
  - job:
      at: 10s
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
  - {id: stop, at: 30s, do: stop-job, job: old, purge: true}
  - {at: 32s, do: collect-garbage}
  - {at: 40s, do: kill, target: node(1), restart: 1s}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(old) -> tasks.running(new) == 0"
    - "mark(step.stop) -> tasks.running(new) == 1 within 30s"
