# Every node reboots, one after the other. Each restores its volumes before a task uses them, and the
# database waits for its own node instead of starting on another volume of the same name.
format: sim/1
name: a-sticky-job-returns-to-its-volume
cluster:
  servers: {count: 3}
  nodes: [{count: 2}]
  knobs: {heartbeat_ttl: 5s}
load:
  - client: {kind: volume-operator, rate: 1/3s}
  - job:
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            volume "data" {
              source = "data"
              sticky = true
            }
            restart { delay = "1s" }
            task "server" { driver = "exec" }
          }
        }
timeline:
  - {at: 20s, do: lose, target: node(1), for: 25s}
  - {at: 55s, do: lose, target: node(2), for: 25s}
  - {at: 100s, do: lose, target: nodes, for: 1s}
phases:
  - {name: chaos, for: 120s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(volume.restored)", "mark(volume.reclaimed)"]
