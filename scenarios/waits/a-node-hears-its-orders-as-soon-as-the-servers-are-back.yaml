# The only server is away for so long that the node's watch of its allocations backs off. Once a
# heartbeat succeeds, a forced stop must reach the node without the rest of that delay.
format: sim/1
name: a-node-hears-its-orders-as-soon-as-the-servers-are-back
seed: 407518988
cluster:
  servers: 1
  nodes: [{count: 2, cpu: 2}]
load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 56s}}
  - job:
      tasks: [{name: tidy, run_for: 2h}]
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
            }
            task "tidy" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
          }
        }
timeline:
  - {at: 163s, do: drain, target: "holder(alloc=web[0])", for: 10s}
  - {at: 163s, do: kill, target: nodes}
  - {at: 165s, do: drain, target: "holder(alloc=web[0])", for: 1s}
  - {at: 180s, do: crash, target: server(1), restart: 43s}
  - {at: 211s, do: pause, for: 9s, target: nodes}
phases:
  - {name: chaos, for: 281s}
  - {name: liveness, converge: 5400s}
check:
  sometimes: [mark(probe.client.heartbeat_ends_pull_backoff)]
