# A purged node registers again and sends heartbeats, but its queries are lost. It neither learns of
# the stop nor stops the task by itself, so the replacement must wait for its report.
format: sim/1
name: a-node-in-contact-is-not-fenced

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      hcl: |
        job "db" {
          group "main" {
            disconnect {
              stop_on_client_after = "30s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2)}
  - {at: 20s, do: make-eligible, target: node(2)}
  - {at: 21s, do: drop, messages: query, from: node(1), for: 200s}
  - {at: 22s, do: register-job, job: db, in_place: true}
  - {at: 40s, do: purge-node, target: node(1)}
  - {at: 55s, do: make-ineligible, target: node(1)}

phases: [{name: chaos, for: 230s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(db) == 1 && nodes.ready == 2"]
