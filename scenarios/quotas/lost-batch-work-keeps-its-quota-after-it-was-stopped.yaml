# A node with batch work is lost, returns without taking work, and stops the tasks. The allocation
# is then `complete`, but its replacement still waits for a node and keeps the room.
format: sim/1
name: lost-batch-work-keeps-its-quota-after-it-was-stopped

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      run_for: 60s
      at: 6s
      hcl: |
        job "web" {
          type = "batch"
          group "main" {
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 200}
  - {at: 10s, do: make-ineligible, target: node(1), for: 100s}
  - {at: 12s, do: partition, target: node(1), for: 35s}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.complete(web) == 1 && job.blocked(web) == 1"
  eventually:
    - "alloc.complete(web) == 2"
