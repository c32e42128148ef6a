# A service without reschedule attempts fails, and the job that waits for the quota gets its room.
format: sim/1
name: a-failure-without-a-replacement-frees-the-quota

cluster: {servers: 1, nodes: [{count: 3}]}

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
              attempts = 0
              unlimited = false
            }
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

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.blocked(toy) == 1"
  eventually:
    - "alloc.running(toy) == 1 && alloc.running(db) == 0"
