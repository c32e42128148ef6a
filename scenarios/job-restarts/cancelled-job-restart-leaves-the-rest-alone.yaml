# An operator cancels a rolling restart while its second allocation is restarting. The other three keep running,
# also after their agents restart. A later restart begins again with all five.
format: sim/1
name: cancelled-job-restart-leaves-the-rest-alone

cluster:
  servers: {count: 3}
  nodes: [{count: 3, cpu: 4, mem: 8GiB}]

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 5
            update { min_healthy_time = "10s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: restart-job, job: web}
  - {at: 47s, do: cancel-restart, job: web}
  - {at: 60s, do: kill, target: nodes, restart: 1s}
  - {at: 100s, do: restart-job, job: web}

phases:
  - {name: chaos, for: 190s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "count(job.restarted) == 2 || count(task.started) <= 7"
    - "count(task.started) <= 12"
  eventually:
    - "count(task.started) == 12"
