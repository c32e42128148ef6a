# A replacement waits for the end of its predecessor, and then for its data. `sim explore` branches
# from each state of this wait.
format: sim/1
name: waits-of-a-migration

cluster: {servers: 1, nodes: [{count: 3}]}
world: {tasks: {fetch: 8s}}

load:
  - job:
      at: 3s
      hcl: |
        job "store" {
          group "main" {
            shutdown_delay = "4s"
            update { min_healthy_time = "3s" }
            ephemeral_disk { migrate = true }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 12s, do: drain, target: "holder(alloc=store[0])", for: 20s}

phases: [{name: chaos, for: 35s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(data.fetched)"
  eventually:
    - "alloc.running(store) == 1"
