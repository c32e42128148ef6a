# The snapshot lacks the allocation that runs now. Its node needs 25 s to stop it, and the restored
# cluster starts no other copy before that.
format: sim/1
name: a-restore-waits-for-the-copy-that-it-drops
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}
world: {tasks: {stop: 25s}}

load:
  - job:
      hcl: |
        job "db" {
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
  - {at: 30s, do: save-snapshot}
  - {at: 35s, do: drain, target: "holder(alloc=db[0])"}
  - {id: restore, at: 90s, do: restore-snapshot}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.restore) -> count(task.started) == 3 within 35s"
  eventually:
    - "tasks.running(db) == 1"
