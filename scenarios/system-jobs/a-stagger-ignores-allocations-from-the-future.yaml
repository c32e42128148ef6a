# A system job is updated while the leader's clock is a day ahead, and one node is ineligible. That
# node's update must not wait for a stagger that ends tomorrow.
format: sim/1
name: a-stagger-ignores-allocations-from-the-future

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update {
              max_parallel     = 1
              stagger          = "3s"
              min_healthy_time = "1s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: make-ineligible, target: node(2)}
  - {at: 21s, do: jump-clock, target: leader, by: 24h, for: 20s}
  - {at: 22s, do: register-job, job: logs}
  - {at: 400s, do: make-eligible, target: node(2)}

phases: [{name: chaos, for: 420s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(clock.jumped) && alloc.outdated(logs) == 1"]
