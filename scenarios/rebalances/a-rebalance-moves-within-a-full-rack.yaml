# Both racks are at the limit of distinct_property. Only an allocation of the returning node's own
# rack can move to it.
format: sim/1
name: a-rebalance-moves-within-a-full-rack

cluster:
  servers: 1
  nodes: [{count: 2, racks: 2, datacenter: dc1}, {count: 1, racks: 2, datacenter: dc2}]

load:
  - job:
      at: 8s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 4
            constraint {
              operator  = "distinct_property"
              attribute = "${meta.rack}"
              value     = "2"
            }
            spread { attribute = "${node.datacenter}" }
            update { min_healthy_time = "3s" }
            migrate { min_healthy_time = "3s" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 6s, do: make-ineligible, target: "node(datacenter=dc2)", for: 20s}
  - {at: 30s, do: rebalance}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(rebalance.moved)"
  eventually:
    - "node.allocs(3) == 2"
