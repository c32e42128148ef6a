# Batch work is lost before its node receives it. A restore makes it desired again, and the node still
# reports it as lost. It must be placed anew.
format: sim/1
name: batch-work-that-its-node-never-had-runs-after-a-restore

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 21s
      run_for: 5s
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect {
              stop_on_client_after = "60s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: partition, target: node(1), for: 30s}
  - {at: 22s, do: save-snapshot}
  - {at: 90s, do: restore-snapshot}

phases: [{name: chaos, for: 110s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(cluster.restored) && alloc.lost(report) == 1"]
