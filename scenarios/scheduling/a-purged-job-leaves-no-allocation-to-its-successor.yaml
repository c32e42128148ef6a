# A job is purged and registered again before the scheduler has handled the purge. The new job must
# stop the old allocation. If it treated that allocation as an earlier version of its own, it would
# wait for a canary, for which the node has no room.
format: sim/1
name: a-purged-job-leaves-no-allocation-to-its-successor

cluster: {servers: 1, nodes: [{count: 1, cpu: 4}]}
world: {scheduler: {plan: 2s}}

load:
  # This job's plan keeps the scheduler busy during the purge.
  - job: {id: other, at: 29500ms}
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              canary           = 1
              min_healthy_time = "3s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 3500
              }
            }
          }
        }

timeline:
  - {at: 30s, do: stop-job, job: web, purge: true}
  - {at: 30100ms, do: register-job, job: web}

phases: [{name: chaos, for: 45s}, {name: liveness, converge: 15m}]

check:
  sometimes:
    # The new web exists while the scheduler still works on the other job.
    - >-
      job.exists(web) && deployment.successful(web) == 0 &&
      job.exists(other) && alloc.total(other) == 0
    - alloc.complete(web) == 1
