# An operator ends the reschedule delay of a failed allocation, but no node takes the replacement.
# The wait is then one for capacity.
format: sim/1
name: a-forced-reschedule-without-room-waits-for-capacity

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            restart { attempts = 0 }
            reschedule { delay = "5m" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: make-ineligible, target: node(1), for: 80s}
  - {at: 25s, do: exit-tasks, target: node(1), code: 1}
  - {at: 35s, do: end-wait, kind: reschedule, job: web}

phases: [{name: chaos, for: 110s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.failed(web) == 1 && job.blocked(web) == 1"
  eventually:
    - "alloc.running(web) == 1"
