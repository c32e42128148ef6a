# A rebalance under a full quota moves two instances in turn. `sim explore` branches from each state
# of this wait.
format: sim/1
name: waits-of-a-rebalance

cluster: {servers: 1, nodes: [{count: 2, datacenter: dc1}, {count: 2, datacenter: dc2}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 4
            spread { attribute = "${node.datacenter}" }
            update { min_healthy_time = "3s" }
            migrate { min_healthy_time = "3s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 1200}
  - {at: 4s, do: make-ineligible, target: "node(datacenter=dc2)", for: 10s}
  - {at: 18s, do: rebalance}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(rebalance.moved) && node.allocs(3) == 1 && node.allocs(4) == 1"
  eventually:
    - "alloc.running(web) == 4"
