# Expiring secrets restart four slow tasks for ever, so one of them is always stopping. Such a task
# still runs, but is rightly missing from the catalog.
format: sim/1
name: tasks-that-restart-in-turn-leave-the-catalog

cluster: {servers: 1, nodes: [{count: 2}]}
world: {tasks: {stop: 28s}}

load:
  - job:
      at: 3s
      vault: {token_ttl: 33s, token_max_ttl: 61s, lease_ttl: 23s}
      hcl: |
        job "web" {
          group "main" {
            count = 1
            network {
              port "http" {}
            }
            task "app" {
              driver       = "exec"
              kill_timeout = "30s"
              service {
                name     = "web"
                provider = "nomad"
                port     = "http"
              }
              vault {
                change_mode = "noop"
              }
              template {
                data        = "config"
                destination = "local/config"
              }
            }
          }
        }

timeline:
  - {at: 18s, do: scale-job, job: web, count: 2}
  - {at: 33s, do: scale-job, job: web, count: 3}
  - {at: 48s, do: scale-job, job: web, count: 4}

phases: [{name: chaos, for: 200s}, {name: liveness, converge: 2m}]

check:
  sometimes: ["service.instances(web) < 4 && tasks.running(web) == 4"]
