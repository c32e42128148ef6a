# A healthy allocation fails during the rollout. Its only allowed replacement fails on a full disk,
# without a health verdict. The deployment must fail at its progress deadline, and not run for ever.
format: sim/1
name: a-deployment-fails-with-its-last-replacement

cluster: {nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          constraint {
            operator = "distinct_hosts"
          }
          group "main" {
            count = 2
            update {
              min_healthy_time = "2s"
              healthy_deadline = "30s"
              progress_deadline = "40s"
            }
            restart {
              attempts = 0
            }
            reschedule {
              attempts = 1
              interval = "1h"
              delay = "5s"
              unlimited = false
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 2900ms, do: stall-disk, target: node(2), for: 25s}
  - {at: 6s, do: fill-disk, target: node(1), for: 16s}
  - {at: 6s, do: hold, messages: node-registration, for: 16s}
  - {at: 13s, do: exit-tasks, target: node(1)}

check:
  eventually: ["deployment.failed(web) == 1"]
