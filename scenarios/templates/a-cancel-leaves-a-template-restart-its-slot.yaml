# A job restart is ordered and cancelled while a template restart holds the slot. The other allocation
# must still wait until the first one is healthy.
format: sim/1
name: a-cancel-leaves-a-template-restart-its-slot

cluster: {servers: 1, nodes: [{count: 2}]}
world: {tasks: {stop: 4s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            task "app" {
              driver = "exec"
              template {
                data        = "settings"
                destination = "local/settings"
                rolling     = true
              }
            }
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook    = "prestart"
                sidecar = true
              }
            }
          }
        }

timeline:
  - {at: 30s, do: change-templates, job: web}
  - {at: 31s, do: restart-job, job: web}
  - {at: 32s, do: cancel-restart, job: web}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(job.restart.cancelled) && tasks.running(web) == 3"]
