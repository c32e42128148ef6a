# After several failures, an allocation runs for longer than max_delay. When its node disconnects, the
# replacement waits for the first delay again.
format: sim/1
name: a-long-life-resets-the-delay-of-a-disconnect

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              delay     = "25s"
              max_delay = "45s"
            }
            disconnect {
              lost_after = "10m"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: exit-tasks, target: nodes, code: 1}
  - {at: 120s, do: partition, target: "holder(alloc=web[0])", for: 120s}

phases: [{name: chaos, for: 250s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && alloc.running(web) == 1"]
