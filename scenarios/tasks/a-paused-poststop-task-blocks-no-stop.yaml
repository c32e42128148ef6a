# An operator pauses all tasks, and then stops the job. The allocation must end.
format: sim/1
name: a-paused-poststop-task-blocks-no-stop

cluster: {nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
            }
            task "cleanup" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
          }
        }

timeline:
  - {at: 10s, do: pause-tasks, target: node(1), for: 20s}
  - {at: 15s, do: stop-job, job: web}

check:
  eventually: ["alloc.complete(web) == 1"]
