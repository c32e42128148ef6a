# An update raises the count of a group whose volume is for a single writer. The servers refuse it,
# and the model knows that reason.
format: sim/1
name: an-update-cannot-add-writers-to-a-volume
expect: fail(class=crash; check=workload)
cluster:
  servers: {}
  nodes: []
  knobs: {acl: true}
load:
  - job:
      hcl: |
        job "writer" {
          group "main" {
            volume "db" {
              type = "csi"
              source = "db"
              attachment_mode = "file-system"
              access_mode = "single-node-writer"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - {client: {kind: tenant, rate: 1/4s}}
timeline:
  - {round: 1, at: 174s, do: register-job, job: writer, count: 2, optional: true}
phases:
  - {name: chaos, for: 182s}
  - {name: liveness, converge: 1800s}
