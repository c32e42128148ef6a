# An operator collects an orphan whose task still stops, and then restores a snapshot again. The
# files go when the task has ended, as the operator asked.
format: sim/1
name: a-restore-does-not-cancel-a-node-gc

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      at: 20s
      hcl: |
        job "late" {
          group "main" {
            task "app" {
              driver = "exec"
              kill_timeout = "30s"
            }
          }
        }

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 40s, do: restore-snapshot}
  - {at: 45s, do: collect-allocations, target: nodes}
  - {at: 50s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 2m}]

check:
  sometimes: ["count(cluster.restored) == 2 && tasks.running(late) == 1"]
  eventually: ["tasks.running(late) == 0"]
