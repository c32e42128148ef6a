# A job with a long shutdown_delay is updated, drained, and stopped and run again at a full quota.
# Each successor counts once with it. After the last stop, the waiting job starts only at its end.
format: sim/1
name: a-stopping-allocation-counts-against-its-quota

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "50s"
              progress_deadline = "60s"
            }
            shutdown_delay = "30s"
            service {
              name = "web"
              provider = "nomad"
            }
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 250 }
            }
          }
        }
  - job:
      at: 12s
      may_wait: true
      hcl: |
        job "toy" {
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
  - {at: 3s, do: set-quota, name: team, job: web, memory: 250}
  - {at: 20s, do: register-job, job: web}
  - {at: 70s, do: drain, target: "holder(alloc=web[0])"}
  - {at: 120s, do: stop-job, job: web}
  - {at: 125s, do: register-job, job: web}
  - {at: 180s, do: stop-job, job: web}

phases: [{name: chaos, for: 190s}, {name: liveness, converge: 10m}]

check:
  always:
    - "alloc.total(toy) > 0 -> tasks.running(web) == 0 && job.version(web) == 4"
  sometimes:
    - "job.version(web) == 3 && alloc.current(web) == 1"
  eventually:
    - "alloc.running(toy) == 1"
