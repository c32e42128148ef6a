# A drain orders an instance to move, and the instance fails without an attempt left while the plan
# is computed. That failure frees its room in the quota, and the plan must not claim it again.
format: sim/1
name: a-move-revives-no-room-of-a-new-failure

cluster: {servers: 1, nodes: [{count: 1}]}

world:
  scheduler: {plan: 2s}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            restart { attempts = 0 }
            reschedule {
              attempts  = 0
              unlimited = false
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: set-quota, name: team, job: web, memory: 500}
  - {at: 40s, do: drain, target: node(1), for: 30s}
  - {at: 41s, do: exit-tasks, target: node(1), code: 1}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["alloc.failed(web) == 1"]
