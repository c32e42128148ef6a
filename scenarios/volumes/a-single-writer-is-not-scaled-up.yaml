# An operator scales a group that writes to a volume for a single writer. The servers refuse that,
# and the model of the tenants' requests knows the reason.
format: sim/1
name: a-single-writer-is-not-scaled-up

cluster: {servers: 1, nodes: [{count: 1}], knobs: {acl: true}}

load:
  - client: {kind: tenant, rate: 1/5s}
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "writer" {
          group "main" {
            update { max_parallel = 0 }
            volume "db" {
              type            = "csi"
              source          = "db"
              attachment_mode = "file-system"
              access_mode     = "single-node-writer"
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: scale-job, job: writer, count: 2}

phases: [{name: chaos, for: 15s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(job.scaled.refused)"]
