# A failed deployment keeps a group at one of two instances. That instance is then cut off and
# replaced. Its two allocations do not fill the group, so the deployment's wait stays.
format: sim/1
name: a-failed-deployment-keeps-its-wait-beside-an-unknown-allocation

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update { min_healthy_time = "1s" }
            disconnect { lost_after = "1h" }
            reschedule {
              delay          = "5s"
              delay_function = "constant"
            }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 300}
  - {at: 15s, do: fail-deployment, job: web}
  - {at: 20s, do: partition, target: "holder(alloc=web[0])", for: 80s}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && alloc.running(web) == 1"]
