# The agents restart while a template restart holds the slot. A job restart that is ordered and
# cancelled afterwards must not release that slot.
format: sim/1
name: a-restarted-agent-keeps-the-slot-of-a-template-restart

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
  - {at: 30500ms, do: kill, target: nodes, restart: 100ms}
  - {at: 31500ms, do: restart-job, job: web}
  - {at: 32500ms, do: cancel-restart, job: web}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(job.restart.cancelled) && tasks.running(web) == 3"]
