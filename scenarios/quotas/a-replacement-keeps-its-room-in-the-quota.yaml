# A job of low priority waits for the quota while a database crashes, is drained with no other node
# to go to, and is cut off with stop_on_client_after. The room is free only once the database stops.
format: sim/1
name: a-replacement-keeps-its-room-in-the-quota

cluster: {servers: 1, nodes: [{count: 2}, {count: 1, mem: 512MiB}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "db" {
          priority = 90
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              delay = "10s"
              delay_function = "constant"
            }
            disconnect { stop_on_client_after = "20s" }
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 600 }
            }
          }
        }
  - job:
      at: 12s
      may_wait: true
      hcl: |
        job "toy" {
          priority = 10
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: db, memory: 700}
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 45s, do: drain, target: node(1), deadline: 0s, for: 20s}
  - {at: 45s, do: drain, target: node(2), deadline: 0s, for: 20s}
  - {at: 80s, do: partition, target: "holder(alloc=db[0])", for: 120s}
  - {at: 220s, do: stop-job, job: db}

phases: [{name: chaos, for: 230s}, {name: liveness, converge: 10m}]

check:
  always:
    - "alloc.total(toy) > 0 -> job.version(db) == 1"
  sometimes:
    - "alloc.failed(db) == 1"
    - "job.blocked(db) == 1"
    - "alloc.lost(db) == 1 && alloc.running(db) == 1"
  eventually:
    - "alloc.running(toy) == 1"
