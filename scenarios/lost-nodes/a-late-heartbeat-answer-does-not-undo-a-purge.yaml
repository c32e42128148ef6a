# A node learns of its purge, and then gets the answer to an earlier heartbeat. It owes no report
# before it has registered again.
format: sim/1
name: a-late-heartbeat-answer-does-not-undo-a-purge
seed: 5

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 20s}}
world:
  net: {default: {delay: exp(min=0.2ms; mean=30ms)}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            restart {
              delay = "7s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: pause, target: server(1), for: 70s}
  - {at: 83s, do: exit-tasks, target: nodes, code: 1}
  - {at: 88s, do: purge-node, target: node(1)}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(server.paused)"
    - "mark(probe.client.heartbeat_answered_while_unregistered)"
