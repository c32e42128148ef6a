# The job is stopped while its main task is starting. The poststart task must not start after that.
format: sim/1
name: a-stopping-allocation-starts-no-poststart-task

cluster: {nodes: [{count: 1}]}

world: {tasks: {start: 4s, stop: 2s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              shutdown_delay = "5s"
            }
            task "announce" {
              driver = "exec"
              lifecycle {
                hook = "poststart"
                sidecar = true
              }
            }
          }
        }

timeline:
  - {at: 7s, do: stop-job, job: web}

check:
  always: ["tasks.running(web) <= 1"]
  sometimes: ["alloc.pending(web) == 1 && mark(job.stopped)"]
