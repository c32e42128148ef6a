# The quota has room to update only one instance, so the deployment fails. An operator marks the
# version stable. No deployment must follow, because each would fail in the same way.
format: sim/1
name: a-stable-version-without-room-gets-no-new-deployment
seed: 2

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              min_healthy_time  = "1s"
              healthy_deadline  = "10s"
              progress_deadline = "20s"
            }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }
  - {client: {kind: operator, rate: 1/2s}}

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 401}
  - {at: 12s, do: register-job, job: web, change: memory}

phases: [{name: chaos, for: 200s}, {name: liveness, converge: 10m}]

check:
  always:
    - "deployment.failed(web) <= 3"
  sometimes:
    - "job.stable(web) == 2 && deployment.failed(web) == 1 && alloc.outdated(web) == 1"
