# The node of one instance is purged, and the scheduler has not seen that yet. A move of the other
# instance takes the job down, and the plan must say so.
format: sim/1
name: a-rebalance-warns-when-the-other-instance-is-purged

cluster: {servers: 1, nodes: [{count: 2}, {count: 1, class: large}]}

load:
  - job:
      at: 6s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            task "app" {
              driver = "exec"
            }
          }
        }
  - job:
      at: 15s
      hcl: |
        job "db" {
          group "main" {
            constraint {
              attribute = "${node.class}"
              value     = "large"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(3), for: 10s}
  - {at: 30s, do: pause-evaluations, target: leader}
  - {at: 30s, do: partition, target: node(1), for: 10s}
  - {at: 31s, do: purge-node, target: node(1)}
  - {at: 32s, do: rebalance, goal: empty}
  - {at: 40s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  eventually:
    - "alloc.running(web) == 2"
