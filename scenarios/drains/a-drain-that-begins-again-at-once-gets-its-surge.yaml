# A drain is cancelled just after its surge was placed, and begins again before the leader's next
# look at the surges. The cancellation has stopped the surge, so the new drain needs another.
format: sim/1
name: a-drain-that-begins-again-at-once-gets-its-surge

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            migrate {
              max_surge        = 1
              min_healthy_time = "1s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 1s, do: make-ineligible, target: node(2)}
  - {at: 10s, do: make-eligible, target: node(2)}
  - {at: 30s, do: drain, target: node(1), for: 250ms}
  - {at: 30300ms, do: drain, target: node(1), for: 100s}

phases: [{name: chaos, for: 140s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["alloc.total(web) == 3 && node.allocs(1) == 0"]
