# One instance waits for the quota, and a drained one of the same group for a node. The node's
# return wakes the job, although its first refusal was the quota's.
format: sim/1
name: kept-room-gets-a-node-behind-a-quota-wait

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update { max_parallel = 0 }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 300}
  - {at: 20s, do: drain, target: node(1), deadline: 0s, for: 20s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.complete(web) == 1 && alloc.running(web) == 0"
  eventually:
    - "alloc.running(web) == 1"
