# A node under disk pressure is purged, and may read nothing until it has registered again. It keeps
# the data that a replacement will need.
format: sim/1
name: a-purged-node-keeps-awaited-data

cluster: {servers: 1, nodes: [{count: 1}], knobs: {acl: true}}

load:
  - job:
      hcl: |
        job "db" {
          group "main" {
            ephemeral_disk { migrate = true }
            restart { attempts = 0 }
            reschedule { delay = "2m" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: exit-tasks, target: node(1), code: 1}
  - {at: 35s, do: disk-pressure, target: node(1), for: 100s}
  - {at: 40s, do: partition, target: node(1), for: 60s}
  - {at: 70s, do: purge-node, target: node(1)}

phases: [{name: chaos, for: 140s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["alloc.failed(db) > 0"]
