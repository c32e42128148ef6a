# A node's clock is set forward while batch work runs, and the node is then taken over from Nomad,
# which has stored only the date of the start. The work ends that much earlier.
format: sim/1
name: a-takeover-reads-the-run-time-from-the-clock

cluster: {servers: 3, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      run_for: 10m
      hcl: |
        job "work" {
          type = "batch"
          group "main" {
            max_run_duration = "60s"
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: jump-clock, target: nodes, by: 5s, for: 80s}
  - {at: 15s, do: import-cluster}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time < 62s && alloc.complete(work) == 1"]
