# A drain during a paused rollout surges two versions in one plan. For the spread, the old
# allocations of neither version count.
format: sim/1
name: surges-of-two-versions-keep-the-spread
seed: 2
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3, racks: 2}]}

load:
  - job:
      at: 1s
      hcl: |
        job "web" {
          group "main" {
            count = 12
            spread {
              attribute = "${meta.rack}"
            }
            update {
              max_parallel     = 6
              min_healthy_time = "5s"
            }
            migrate {
              max_surge        = 12
              min_healthy_time = "3s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 22s, do: pause-deployment, job: web}
  - {at: 35s, do: drain, target: node(1), for: 15s}
  - {at: 55s, do: resume-deployment, job: web}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(allocation.surged)"
    - "mark(probe.scheduler.surges_in_two_rankings)"
