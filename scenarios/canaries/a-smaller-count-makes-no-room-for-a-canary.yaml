# One instance and the canary of an update both lack a node. Scaling down would deploy that update
# again, with a canary that still lacks a node. The command of the wait must end it.
format: sim/1
name: a-smaller-count-makes-no-room-for-a-canary

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { canary = 1 }
            network {
              port "http" { static = 80 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 25s, do: end-wait, kind: capacity}

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.capacity)"]
