# A restore drops an allocation whose task is still starting. The operator collects it during its slow
# stop, so its files may go, although a second restore comes first.
format: sim/1
name: node-gc-takes-an-orphan-that-started-after-the-restore

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 2s, stop: 25s}}

load:
  - job:
      at: 20s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver       = "exec"
              kill_timeout = "30s"
            }
          }
        }

timeline:
  - {at: 15s, do: save-snapshot}
  - {at: 21s, do: restore-snapshot}
  - {at: 30s, do: collect-allocations, target: nodes}
  - {at: 32s, do: restore-snapshot}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["count(cluster.restored) == 2 && tasks.running(web) == 1"]
