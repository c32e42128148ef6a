# The surge of an update lacks a node. Failing the deployment would revert to a version that no
# allocation has, whose surge lacks a node as well. The command of the wait must end it.
format: sim/1
name: a-revert-needs-room-for-its-surges-too

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              auto_revert = true
              max_surge   = 1
            }
            network {
              port "http" { static = 80 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: stop-job, job: web}
  - {at: 24s, do: register-job, job: web}
  - {at: 30s, do: register-job, job: web}
  - {at: 45s, do: end-wait, kind: capacity}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.capacity)"]
