# With overlap, a drained instance and its successor count twice, so the successor waits for the
# quota. Without it they count once, and the successor must be placed before the other has ended.
format: sim/1
name: the-end-of-overlap-wakes-a-quota-wait

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "web" {
          namespace = "team"
          group "main" {
            shutdown_delay = "60s"
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 20s, do: set-quota, name: team, job: web, memory: 200}
  - {at: 25s, do: allow-overlap}
  - {at: 30s, do: drain, target: "holder(alloc=web[0])", for: 100s}
  - {at: 35s, do: disallow-overlap}

phases: [{name: chaos, for: 140s}, {name: liveness, converge: 15m}]
