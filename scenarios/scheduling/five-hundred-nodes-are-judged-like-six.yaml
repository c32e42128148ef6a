# A cluster of 500 nodes gets preferences, a sticky disk, a drain beside a rolling restart, a broken
# release and periodic launches. The model judges all of it, as it does in a small cluster.
format: sim/1
name: five-hundred-nodes-are-judged-like-six

cluster:
  servers: 1
  nodes:
    - {count: 497, racks: 3}
    - {count: 3, racks: 3, class: fast}

load:
  - job: {id: web, at: 6s, count: 3, distinct_hosts: true, service: {check: 1s, ready_after: 4s},
          update: {max_parallel: 1, auto_revert: true}}
  - job: {id: tick, at: 6s, type: batch, cron: "*/30 * * * * * *", run_for: 40s, prohibit_overlap: true}
  - job: {id: tock, at: 6s, type: batch, cron: "* * * * *"}
  - job:
      at: 7s
      hcl: |
        job "db" {
          group "main" {
            count = 2
            affinity {
              attribute = "${node.class}"
              value     = "fast"
            }
            spread { attribute = "${meta.rack}" }
            ephemeral_disk { sticky = true }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule { delay = "5s" }
            update { min_healthy_time = "1s" }
            task "db" {
              driver = "exec"
              resources { memory_max = 600 }
            }
          }
        }

timeline:
  - {at: 20s, do: drain, target: "holder(alloc=web[0])", for: 20s}
  - {at: 21s, do: drain, target: "holder(alloc=web[1])", for: 20s}
  - {at: 21s, do: restart-job, job: web}
  - {at: 45s, do: register-job, job: db}
  - {at: 50s, do: register-job, job: web}
  - {at: 51s, do: pause-deployment, job: web}
  - {at: 52s, do: stop-allocations, target: "holder(alloc=web[2])"}
  - {at: 60s, do: fail-deployment, job: web}
  - {at: 70s, do: exit-tasks, target: "holder(alloc=db[0])", code: 1}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "count(job.restarted) > 0"
    - "count(deployment.failed) > 0"
