# The leader freezes while an instance finishes its restart, and an operator stops that instance.
# Both entries are committed together. The next restart was granted first, so it is within the
# budget.
format: sim/1
name: a-stop-follows-a-restart-in-one-commit

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 3
            constraint { distinct_hosts = true }
            update { min_healthy_time = "5s" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 30s, do: restart-job, job: web}
  - {at: 34s, do: pause, target: leader, for: 4s}
  - {at: 37s, do: stop-allocations, target: "holder(alloc=web[1])"}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(job.restarted) && alloc.total(web) == 4"
  eventually:
    - "alloc.running(web) == 3"
