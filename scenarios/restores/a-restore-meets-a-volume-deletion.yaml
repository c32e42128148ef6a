# Restores bring back host volumes while their plugin deletes them. Such a volume says why it is
# unavailable.
format: sim/1
name: a-restore-meets-a-volume-deletion

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "writer" {
          group "main" {
            count = 0
            volume "data" {
              type   = "host"
              source = "own"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - {client: {kind: volume-operator, rate: 2/1s}}

timeline:
  - {at: 10s, every: 6s, do: save-snapshot, optional: true}
  - {at: 12s, every: 6s, do: restore-snapshot, optional: true}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(volume.deleted) && mark(cluster.restored)"]
