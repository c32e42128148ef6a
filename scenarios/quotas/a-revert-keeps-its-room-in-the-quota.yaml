# A broken version fails without a reschedule attempt. Its room stays kept for the reverted job.
format: sim/1
name: a-revert-keeps-its-room-in-the-quota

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
              auto_revert = true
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
  - {at: 20s, do: register-job, job: db, broken: true}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  always:
    - "alloc.total(toy) == 0"
  eventually:
    - "job.version(db) == 2 && alloc.current(db) == 1"
