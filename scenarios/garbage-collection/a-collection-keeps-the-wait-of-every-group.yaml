# One group lacks room from the start. The only node is then lost, and the evaluation that names
# both groups is collected. Both groups must still have a wait.
format: sim/1
name: a-collection-keeps-the-wait-of-every-group

cluster: {servers: 1, nodes: [{count: 1, mem: 4GiB}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              resources { memory = 1500 }
            }
          }
          group "other" {
            count = 3
            task "app" {
              driver = "exec"
              resources { memory = 1500 }
            }
          }
        }

timeline:
  - {at: 30s, do: partition, target: node(1), for: 120s}
  - {at: 80s, do: collect-garbage}

phases: [{name: chaos, for: 160s}, {name: liveness, converge: 15m}]

check:
  sometimes:
    - "alloc.lost(web) == 2 && job.blocked(web) == 1"
