# A drain and then an update start their replacement first. `sim explore` branches from each state
# of these waits.
format: sim/1
name: waits-of-a-surge

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 1
            update {
              min_healthy_time = "3s"
              max_surge = 1
            }
            migrate {
              min_healthy_time = "3s"
              max_surge = 1
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 12s, do: drain, target: "holder(alloc=web[0])", for: 15s}
  - {at: 30s, do: register-job, job: web}

phases: [{name: chaos, for: 45s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(allocation.surged)"
  eventually:
    - "alloc.running(web) == 1"
