# Version 0 is still in its shutdown delay when version 2 arrives. The canary of version 2 has the
# same name, and must start at once, on the same node as on another.
format: sim/1
name: a-canary-does-not-wait-for-the-version-before-last

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            shutdown_delay = "10m"
            update {
              canary           = 1
              auto_promote     = true
              min_healthy_time = "1s"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 40s, do: register-job, job: web}
  - {at: 60s, do: make-ineligible, target: 'holder(alloc=web[0])', for: 20s}
  - {at: 62s, do: register-job, job: web}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 30m}]

check:
  always: ["alloc.pending(web) == 0 within 5s"]
  sometimes: ["tasks.running(web) == 4"]
