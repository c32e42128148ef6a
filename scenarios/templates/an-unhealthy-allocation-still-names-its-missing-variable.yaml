# A template waits for a variable until the allocation is unhealthy. That event must not hide the
# variable: the wait's command still writes it, and the same allocation starts.
format: sim/1
name: an-unhealthy-allocation-still-names-its-missing-variable

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      needs_variable: settings
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
            }
            task "app" {
              driver = "exec"
              template {
                data        = "{{ with nomadVar \"settings\" }}{{ .KEY }}{{ end }}"
                destination = "local/settings"
              }
            }
          }
        }

timeline:
  - {at: 25s, do: end-wait, kind: start}

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["mark(remedy.start)"]
  eventually: ["alloc.running(web) == 1 within 10s of liveness"]
