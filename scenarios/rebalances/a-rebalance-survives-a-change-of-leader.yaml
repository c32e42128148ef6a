# A zone returns empty. The leader dies during the rebalance, and the next one completes it.
format: sim/1
name: a-rebalance-survives-a-change-of-leader

cluster: {servers: 3, nodes: [{count: 2, datacenter: dc1}, {count: 1, datacenter: dc2}]}

load:
  - job:
      at: 8s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 6
            spread { attribute = "${node.datacenter}" }
            update { min_healthy_time = "3s" }
            migrate { min_healthy_time = "3s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }
  - job:
      at: 8s
      may_wait: true
      hcl: |
        job "api" {
          group "main" {
            count = 4
            spread { attribute = "${node.datacenter}" }
            update {
              min_healthy_time = "3s"
              max_surge = 1
            }
            migrate {
              min_healthy_time = "3s"
              max_surge = 1
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }
  - job:
      at: 8s
      may_wait: true
      hcl: |
        job "pinned" {
          group "main" {
            count = 2
            spread { attribute = "${node.datacenter}" }
            migrate { rebalance = false }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 6s, do: make-ineligible, target: "node(datacenter=dc2)", for: 20s}
  - {at: 30s, do: rebalance}
  - {at: 32s, do: crash, target: leader, restart: 5s}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(allocation.surged)"
  eventually:
    - "node.allocs(3) == 5"
