# A job was purged and run again twice, and the cluster moves to new servers. Their log has too few
# indexes for all of that, and each old allocation still keeps the job that it ran.
format: sim/1
name: a-short-log-keeps-purged-jobs-apart

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "1s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: stop-job, job: web, purge: true}
  - {at: 12s, do: register-job, job: web}
  - {at: 20s, do: register-job, job: web}
  - {at: 25s, do: stop-job, job: web, purge: true}
  - {at: 27s, do: register-job, job: web}
  - {at: 35s, do: register-job, job: web}
  - {at: 40s, do: import-cluster, for: 5s}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(probe.state.purged_jobs_share_index)"]
