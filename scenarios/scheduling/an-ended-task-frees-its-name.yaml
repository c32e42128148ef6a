# The only task exits during its group's shutdown delay. Nothing is left that the delay could
# protect, so the next run of the job starts at once.
format: sim/1
name: an-ended-task-frees-its-name

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            shutdown_delay = "90s"
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: stop-job, job: web}
  - {at: 12s, do: register-job, job: web}
  - {at: 15s, do: exit-tasks, target: nodes}

check: {always: ["tasks.running(web) == 1 within 10s"]}
