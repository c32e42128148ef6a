# A promoted canary's node disconnects while the old allocation of its name still runs. The plan marks
# the canary as unknown, and its counts must say so.
format: sim/1
name: a-plan-counts-the-disconnect-of-a-promoted-canary
seed: 2

cluster: {servers: 1, nodes: [{count: 3}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time = "3s"
              canary           = 1
              auto_promote     = true
            }
            disconnect { lost_after = "10m" }
            network {
              port "http" { static = 8080 }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 21s, do: pause-evaluations, target: leader}
  - {at: 25s, do: partition, target: node(1), for: 40s}
  - {at: 40s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.unknown(web) == 1 && alloc.running(web) == 1"
    - "mark(probe.scheduler.waiting_rival_disconnects)"
