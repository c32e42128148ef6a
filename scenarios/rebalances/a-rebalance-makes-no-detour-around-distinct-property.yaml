# Two moves of one allocation become one. A plan must not pass through a node of another class to
# stay within distinct_property, because the real surge would exceed it.
format: sim/1
name: a-rebalance-makes-no-detour-around-distinct-property
seed: 5

cluster:
  servers: 1
  nodes: [{count: 2, class: large, cpu: 4}, {count: 1, class: small, cpu: 2}]

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          constraint {
            distinct_property = "${node.class}"
            value             = "3"
          }
          group "main" {
            count = 3
            migrate {
              max_surge = 1
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 900
              }
            }
          }
        }

timeline:
  - {at: 30s, do: rebalance, goal: empty}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(rebalance.moved)"
    - "mark(probe.scheduler.distinct_property_forbids_detour)"
