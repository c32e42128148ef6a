# A task with a sticky disk fails. Its replacement returns to the node with the data, which the
# penalty for the failure puts behind the five best nodes. Its metrics still show that node's score.
format: sim/1
name: a-sticky-replacement-shows-the-score-of-its-node

cluster: {servers: 1, nodes: [{count: 7}]}

load:
  - job:
      hcl: |
        job "db" {
          group "main" {
            ephemeral_disk { sticky = true }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "5s" }
            update { min_healthy_time = "1s" }
            task "db" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: "holder(alloc=db[0])", code: 1}

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 2m}]

check:
  sometimes:
    - "count(task.started) == 2"
