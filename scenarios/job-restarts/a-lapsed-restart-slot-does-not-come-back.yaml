# An allocation fails in its restart, and its replacement is lost without a successor, so the next
# allocation gets the slot. A later successor must not inherit a second one.
format: sim/1
name: a-lapsed-restart-slot-does-not-come-back
seed: 3

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          constraint {
            distinct_hosts = true
          }
          group "main" {
            count = 2
            update {
              min_healthy_time = "20s"
            }
            migrate {
              min_healthy_time = "20s"
            }
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              delay = "5s"
            }
            network {
              port "http" {}
            }
            service {
              name     = "web"
              provider = "nomad"
              port     = "http"
              check {
                type     = "tcp"
                interval = "3s"
                timeout  = "1s"
              }
            }
            task "app" {
              driver = "exec"
              template {
                data        = "settings"
                destination = "local/settings"
                rolling     = true
              }
            }
          }
        }

timeline:
  - {at: 40s, do: change-templates, job: web}
  - {at: 45s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 55s, do: purge-node, target: "holder(alloc=web[0])"}
  - {at: 60s, do: fail-checks, target: nodes, for: 20s}
  - {at: 70s, do: restart-job, job: web}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.lost(web) == 1"
    - "mark(probe.state.lapsed_restart_slot_passed_on)"
