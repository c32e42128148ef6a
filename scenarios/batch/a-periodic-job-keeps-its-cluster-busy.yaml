# Each launch takes longer to start than the job's period, so one of them is always pending. All
# of them run, and the cluster counts as converged.
format: sim/1
name: a-periodic-job-keeps-its-cluster-busy

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 35s}}

load:
  - job:
      run_for: 1s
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

phases: [{name: chaos, for: 1m}, {name: liveness, converge: 15m}]

check:
  eventually: ["count(task.started) >= 14"]
