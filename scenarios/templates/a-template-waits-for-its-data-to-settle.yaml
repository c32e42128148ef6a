# Variables change every second, and the template has a `wait` block. Its file must not change more
# often than that allows.
format: sim/1
name: a-template-waits-for-its-data-to-settle

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              template {
                data        = "config"
                destination = "local/config"
                change_mode = "noop"
                wait {
                  min = "5s"
                  max = "10s"
                }
              }
            }
          }
        }
  - client: {kind: variable-writer, keys: 3, rate: 1/s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(template.written)"
