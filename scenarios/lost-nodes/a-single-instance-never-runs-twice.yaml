# One instance needs 25 s to stop. Its replacement waits after a drain, when the waiting replacement
# is itself replaced, and after a purge, which leaves no link between the two.
format: sim/1
name: a-single-instance-never-runs-twice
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
  - {id: drain, at: 40s, do: drain, target: "holder(alloc=db[0])"}
  - {at: 45s, do: register-job, job: db}
  - {at: 50s, do: kill, target: nodes, restart: 1s}
  - {at: 120s, do: stop-job, job: db, purge: true}
  - {at: 122s, do: collect-garbage}
  - {at: 124s, do: register-job, job: db}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.drain) -> tasks.running(db) == 1 within 3s"
  sometimes:
    - "count(task.started) == 3"
  eventually:
    - "tasks.running(db) == 1"
