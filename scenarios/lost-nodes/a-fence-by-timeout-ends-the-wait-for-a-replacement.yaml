# A node is cut off and purged while the leader's clock is ahead, so the scheduler delays the
# replacement for too long. The leader fences the node by its lease. Nothing holds the replacement
# back after that.
format: sim/1
name: a-fence-by-timeout-ends-the-wait-for-a-replacement

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            disconnect { stop_on_client_after = "45s" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 7s, do: partition, target: "holder(alloc=web[0])", for: 150s}
  - {at: 9s, do: jump-clock, target: leader, by: 55s, for: 2s}
  - {at: 10s, do: purge-node, target: "holder(alloc=web[0])"}

phases: [{name: chaos, for: 160s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.lost(web) == 1 && alloc.running(web) == 1"
