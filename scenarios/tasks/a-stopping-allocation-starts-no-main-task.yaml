# The prestart task ends while its allocation waits out its shutdown_delay, which a sidecar keeps
# going. The main task must not start.
format: sim/1
name: a-stopping-allocation-starts-no-main-task

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      tasks: [{name: init, run_for: 15s}]
      hcl: |
        job "web" {
          group "main" {
            shutdown_delay = "20s"
            task "init" {
              driver = "exec"
              lifecycle { hook = "prestart" }
            }
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook    = "prestart"
                sidecar = true
              }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: stop-job, job: web}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.client.stop_withholds_first_start)"
