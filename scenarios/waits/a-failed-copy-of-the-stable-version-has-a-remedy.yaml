# An update is reverted halfway, and the deployment of the revert fails halfway too. Its version equals the
# stable one, so another revert would change nothing. The command of the wait must end it all the same.
format: sim/1
name: a-failed-copy-of-the-stable-version-has-a-remedy

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update { min_healthy_time = "10s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 36s, do: revert-job, job: web, version: 0}
  - {at: 39s, do: fail-deployment, job: web}
  - {at: 43s, do: end-wait, kind: deployment}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.deployment)"]
  eventually: ["alloc.running(web) == 3"]
