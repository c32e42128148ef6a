# A node wakes up from a suspension while its server is away, and runs no group with
# stop_on_client_after. The first such allocation arrives before a heartbeat is answered. The node
# then notices the suspension, asks the server, and starts the task.
format: sim/1
name: a-first-single-instance-finds-an-earlier-suspension
seed: 14

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 20s}}

load:
  - job:
      at: 60s
      hcl: |
        job "writer" {
          group "main" {
            disconnect { stop_on_client_after = "20s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: suspend, target: node(1), for: 20s}
  - {at: 28s, do: suspend, target: server(1), for: 41s}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(probe.client.suspension_noticed)"]
  eventually: ["alloc.running(writer) == 1"]
