# A node's requests reach the servers, but no response reaches the node. It goes down, reports its lost allocations
# as running, and goes down again. Their replacements must still wait for stop_on_client_after.
format: sim/1
name: replacement-waits-for-a-node-that-only-sends

cluster:
  servers: {count: 3}
  nodes: [{count: 2, cpu: 4}]
  knobs: {heartbeat_ttl: 5s}

load:
  - job:
      at: 10s
      hcl: |
        job "web" {
          group "main" {
            count = 4
            disconnect { stop_on_client_after = "150s" }
            task "app" { driver = "docker" }
          }
        }

timeline:
  - {at: 30s, do: partition, from: servers, to: node(1), for: 200s}
  - {at: 35s, do: restart-tasks, target: node(1)}

phases:
  - {name: chaos, for: 240s}
  - {name: liveness, converge: 10m}
