# A service fails without an attempt left, its allocation is collected, and the state moves to new
# servers with a shorter log. Nothing is due, although the job's index is lower than before.
format: sim/1
name: a-collected-failure-stays-final-after-a-restore

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            restart { attempts = 0 }
            reschedule { unlimited = false }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 35s, do: collect-garbage}
  - {at: 40s, do: save-snapshot}
  - {at: 45s, do: replace-servers}
  - {at: 50s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(cluster.restored) && alloc.total(web) == 0"]
