# A revert starts a deployment while one group waits for a node that is cut off. The deployment
# cannot record a canary of that group, which would then run beside its namesake for ever.
# The health of that group must still move the deployment on.
format: sim/1
name: a-group-outside-its-deployment-gets-no-canary
seed: 1028

cluster: {servers: 1, nodes: [{count: 2, cpu: 2, mem: 4GiB}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            update {
              canary = 1
              auto_promote = true
              min_healthy_time = "1s"
            }
            disconnect {
              stop_on_client_after = "79s"
            }
            task "app" {
              driver = "docker"
            }
          }
          group "other" {
            count = 2
            update {
              canary = 1
              auto_promote = true
              auto_revert = true
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            disconnect {
              stop_on_client_after = "79s"
            }
            task "app" {
              driver = "docker"
            }
          }
        }

timeline:
  - {at: 10s, do: scale-job, job: web, count: 4}
  - {at: 30s, do: register-job, job: web}
  - {at: 34s, do: suspend, target: "holder(alloc=web[0])", for: 129s}
  - {at: 70s, do: register-job, job: web, count: 0, in_place: true}

phases: [{name: chaos, for: 274s}, {name: liveness, converge: 15m}]
budget: {sim: 1h}

check:
  sometimes:
    - "job.version(web) == 4"
    - "mark(probe.state.health_outside_deployment)"
