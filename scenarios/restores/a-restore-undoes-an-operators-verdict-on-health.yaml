# An operator marks a surge healthy, so its node stops watching it. A restore undoes that, and
# the node judges it after another `min_healthy_time`.
format: sim/1
name: a-restore-undoes-an-operators-verdict-on-health

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time = "10s"
              max_surge        = 1
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 22s, do: save-snapshot}
  - {at: 23s, do: mark-healthy, job: web}
  - {at: 45s, do: restore-snapshot}

phases: [{name: chaos, for: 65s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(cluster.restored) && deployment.running(web) == 1"]
