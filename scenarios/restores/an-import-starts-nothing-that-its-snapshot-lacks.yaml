# A drain places a replacement just after the snapshot of an import. Its node has not started it,
# and must not start it during the hold, because the snapshot lets its predecessor run on.
format: sim/1
name: an-import-starts-nothing-that-its-snapshot-lacks
seed: 8

cluster: {servers: 3, nodes: [{count: 2}], knobs: {snapshot_interval: 1m}}
world: {disk: {default: {fsync: uniform(1ms..190ms)}}, tasks: {stop: 25s}}

load:
  - job:
      hcl: |
        job "single" {
          group "main" {
            disconnect { stop_on_client_after = "70s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: drain, target: "holder(alloc=single[0])", for: 1s}
  - {at: 30200ms, do: import-cluster, for: 10s}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(probe.client.unlisted_before_its_start)"]
