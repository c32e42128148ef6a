# An operator promotes the only group without auto_promote. The other group waits for the
# operator too, and the cluster counts as converged.
format: sim/1
name: one-manual-group-makes-promotion-manual

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "manual" {
            update { canary = 1 }
            task "app" { driver = "exec" }
          }
          group "automatic" {
            update {
              canary       = 1
              auto_promote = true
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 40s, do: promote, job: web, group: manual}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(deployment.promoted) && deployment.unpromoted(web) == 1"
