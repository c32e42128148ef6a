# A restore comes while the leader's clock is an hour behind, so the deployment's deadline seems far
# away. Once the clock is right again, the deployment must end at that deadline.
format: sim/1
name: a-corrected-clock-keeps-the-progress-deadline

cluster:
  servers: 1
  nodes: [{count: 2}]

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 7.039s, do: save-snapshot}
  - {at: 7.041s, do: jump-clock, target: leader, by: -1h, for: 30s}
  - {at: 15s, do: end-wait, kind: quota}
  - {at: 27s, do: restore-snapshot}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 30m}]

check:
  sometimes: ["mark(cluster.restored) && deployment.failed(web) == 1"]
