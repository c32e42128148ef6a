# A new version fits on no node, while the stable one serves. The command of the wait must end it
# and leave the instances that serve alone.
format: sim/1
name: a-version-without-room-is-reverted-not-stopped

cluster: {servers: 1, nodes: [{count: 2, mem: 1GiB}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          type = "system"
          group "main" {
            update { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 1024 }
            }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web, change: memory}
  - {at: 30s, do: end-wait, kind: capacity}

phases: [{name: chaos, for: 35s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.capacity)"]
  eventually: ["alloc.running(web) == 2"]
