# Five tasks with services exit at once, and the node cuts its batches of reports short. The
# catalog keeps the others until their reports arrive.
format: sim/1
name: a-cut-batch-of-reports-confirms-nothing

cluster: {servers: 1, nodes: [{count: 1}]}
world: {net: {default: {delay: 700ms}}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count = 5
            network {
              port "http" {}
            }
            task "app" {
              driver = "exec"
              service {
                name     = "web"
                provider = "nomad"
                port     = "http"
              }
            }
          }
        }

timeline:
  - {at: 20s, do: force, site: report-cut, for: 20s}
  - {at: 25s, do: exit-tasks, target: nodes, code: 1}

phases: [{name: chaos, for: 45s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time > 25s && service.instances(web) == 2"]
