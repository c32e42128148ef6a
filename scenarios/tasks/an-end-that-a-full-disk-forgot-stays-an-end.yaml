# An agent reports a failure that its full disk cannot store, and restarts. The allocation does not
# come back to life while its replacement is due.
format: sim/1
name: an-end-that-a-full-disk-forgot-stays-an-end

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            reschedule { delay = "2m" }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 5s}
  - {at: 20s, do: fill-disk, target: node(1), for: 30s}
  - {at: 21s, do: exit-tasks, target: node(1)}
  - {id: restart, at: 49s, do: kill, target: node(1), restart: 2s}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  always:
    - "count(task.started) <= 2"
  sometimes:
    - "alloc.failed(web) == 1 && count(step.restart) == 0"
  eventually:
    - "tasks.running(web) == 1"
