# A move begins for a replacement whose original returns at the same moment and is kept. The move must
# end at once, although the evaluation for `lost_after` is still pending.
format: sim/1
name: a-move-does-not-wait-for-a-delayed-evaluation

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update { min_healthy_time = "3s" }
            disconnect {
              lost_after = "90s"
              reconcile  = "keep_original"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 12s, do: partition, target: "holder(alloc=web[0])", for: 50s}
  - {at: 69.868917481s, do: pause, target: leader, for: 15s}
  - {at: 76s, do: rebalance, goal: empty}

phases: [{name: chaos, for: 110s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(allocation.returned) && mark(rebalance.started)"]
