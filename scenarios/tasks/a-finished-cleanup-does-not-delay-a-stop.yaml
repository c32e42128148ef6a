# An agent dies while it starts a task's second attempt, and returns without servers. It must not
# repeat the slow cleanup of the first attempt before it stops the task.
format: sim/1
name: a-finished-cleanup-does-not-delay-a-stop
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 10s}}
world: {tasks: {start: 4s, stop: 1m, destroy: 8s}}

load:
  - job:
      at: 1s
      hcl: |
        job "db" {
          group "main" {
            disconnect {
              stop_on_client_after = "40s"
            }
            restart {
              delay = "1s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 40s, do: exit-tasks, target: nodes, code: 1}
  - {at: 50s, do: partition, target: "holder(alloc=db[0])", for: 200s}
  - {at: 51s, do: kill, target: "holder(alloc=db[0])", restart: 150s}

phases:
  - {name: chaos, for: 260s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "tasks.running(db) == 2"
