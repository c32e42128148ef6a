# The main task of a batch job ends while its sidecar is still starting. The sidecar is then killed,
# which does not interrupt any work.
format: sim/1
name: a-slow-sidecar-fails-no-finished-work

cluster: {nodes: [{count: 1}]}

world: {tasks: {start: 3s}}

load:
  - job:
      at: 5s
      run_for: 1s
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            task "app" {
              driver = "exec"
            }
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook = "poststart"
                sidecar = true
              }
            }
          }
        }

check:
  always: ["alloc.failed(report) == 0"]
