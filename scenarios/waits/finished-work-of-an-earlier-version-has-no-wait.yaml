# A node with batch work is lost and fenced, and the work finishes elsewhere. A higher count makes a
# new version while the evaluation for that node's timeout is still pending. Nothing is missing, so
# the operator must find no wait that stays.
format: sim/1
name: finished-work-of-an-earlier-version-has-no-wait

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 15s}}
  - job:
      run_for: 40s
      hcl: |
        job "web" {
          type = "batch"
          group "main" {
            disconnect { stop_on_client_after = "5m" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 5s, do: partition, target: "holder(alloc=web[0])", for: 200s}
  - {at: 110s, do: scale-job, job: web, count: 2}

phases: [{name: chaos, for: 220s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 1 && alloc.complete(web) == 2 && alloc.lost(web) == 1"
