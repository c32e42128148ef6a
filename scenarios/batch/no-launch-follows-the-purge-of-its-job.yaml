# The purge of a periodic job is in the leader's log, but not committed, when the next launch is due.
format: sim/1
name: no-launch-follows-the-purge-of-its-job

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 14s
      hcl: |
        job "report" {
          type = "batch"
          periodic {
            crons = ["*/30 * * * * * *"]
          }
          group "main" {
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 27s, do: stall-disk, target: leader, for: 5s}
  - {at: 28s, do: stop-job, job: report, purge: true}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 5m}

check:
  always:
    - "job.children(report) == 0"
