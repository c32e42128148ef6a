# A job is purged during a move with a surge. The move is skipped before the scheduler stops the
# allocation, and the order to move must end with it.
format: sim/1
name: a-purge-withdraws-the-order-to-move

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 3s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            migrate { max_surge = 1 }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 40s, do: rebalance, goal: empty}
  - {at: 41500ms, do: stop-job, job: web, purge: true}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["!job.exists(web) && alloc.running(web) == 2"]
