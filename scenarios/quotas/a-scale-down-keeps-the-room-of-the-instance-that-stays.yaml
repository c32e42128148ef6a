# Both instances fail, and only the first has an attempt left. A scale-down then stops the second.
# The first must keep its quota throughout, because another job could take it in between.
format: sim/1
name: a-scale-down-keeps-the-room-of-the-instance-that-stays

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 6s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            restart { attempts = 0 }
            reschedule {
              attempts       = 1
              interval       = "1h"
              delay          = "20s"
              delay_function = "constant"
              unlimited      = false
            }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 30s, do: exit-tasks, target: "holder(alloc=web[1])", code: 1}
  - {at: 70s, do: exit-tasks, target: nodes, code: 1}
  - {at: 75s, do: scale-job, job: web, count: 1}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 1 && alloc.failed(web) == 3"
  eventually:
    - "alloc.running(web) == 1"
