# A job that lacks room gets a new version. Until the scheduler has seen it, the wait for room
# belongs to the old version. The new deployment would refuse its command, so it is not offered.
format: sim/1
name: a-new-version-ends-the-wait-of-the-old-one

cluster: {servers: 1, nodes: [{count: 1}]}
world: {scheduler: {plan: 300ms}}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              resources { memory = 900000 }
            }
          }
        }

timeline:
  - {at: 22s, do: register-job, job: web}
  - {at: 22100ms, do: end-wait, kind: capacity, optional: true}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["deployment.running(web) == 1 && job.version(web) == 1"]
