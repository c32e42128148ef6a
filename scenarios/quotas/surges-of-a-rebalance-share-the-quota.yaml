# The quota has room for one surge, and the group allows two. The second move waits for the first.
format: sim/1
name: surges-of-a-rebalance-share-the-quota

cluster: {servers: 1, nodes: [{count: 2, datacenter: dc1}, {count: 2, datacenter: dc2}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 4
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            spread { attribute = "${node.datacenter}" }
            migrate {
              min_healthy_time = "3s"
              max_surge = 2
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 1500}
  - {at: 4s, do: make-ineligible, target: "node(datacenter=dc2)", for: 10s}
  - {at: 18s, do: rebalance}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  always:
    - "job.blocked(web) == 0"
  eventually:
    - "node.allocs(3) == 1 && node.allocs(4) == 1"
