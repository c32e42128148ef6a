# A snapshot has a lost allocation that its node has since ended and collected. After each restore,
# the node must say again that it has nothing of it, or the replacement waits for ever.
format: sim/1
name: a-node-repeats-that-it-lacks-a-lost-allocation

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      hcl: |
        job "db" {
          group "main" {
            disconnect {
              stop_on_client_after = "60s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2)}
  - {at: 20s, do: make-eligible, target: node(2)}
  - {at: 21s, do: partition, target: node(1), for: 30s}
  - {at: 45s, do: save-snapshot}
  - {at: 80s, do: collect-garbage}
  - {at: 81s, do: collect-allocations, target: nodes}
  - {at: 90s, do: restore-snapshot}
  - {at: 110s, do: restore-snapshot}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["count(cluster.restored) == 2"]
