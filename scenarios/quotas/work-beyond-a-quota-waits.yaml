# Two jobs compete for one quota while the leader changes. A lower quota stops nothing and lets
# an update pass, and a higher one starts the rest.
format: sim/1
name: work-beyond-a-quota-waits

cluster: {servers: 3, nodes: [{count: 3}], knobs: {nodes_per_lane: 1}}

load:
  - job:
      at: 10s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { min_healthy_time = "3s" }
            migrate { min_healthy_time = "3s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }
  - job:
      at: 10s
      may_wait: true
      hcl: |
        job "api" {
          group "main" {
            count = 3
            update { min_healthy_time = "3s" }
            migrate { min_healthy_time = "3s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 5s, do: set-quota, name: team, job: web, memory: 1200}
  - {at: 10100ms, do: crash, target: leader, restart: 3s}
  - {at: 25s, do: set-quota, name: team, job: web, memory: 100}
  - {at: 30s, do: register-job, job: web}
  - {at: 55s, do: set-quota, name: team, job: web, memory: 1800}
  - {at: 60s, do: delete-quota, name: team}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(quota.deleted.refused)"
    - "job.blocked(web) == 1 || job.blocked(api) == 1"
  eventually:
    - "alloc.running(web) == 3 && alloc.running(api) == 3"
