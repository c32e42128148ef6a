# At feature level 1, a system job has no deployment. Each of its replacements must wait for the
# stagger, although the one before is healthy at once.
format: sim/1
name: a-system-update-at-level-1-keeps-its-stagger

cluster: {servers: {count: 1, level: 1}, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            update {
              max_parallel     = 1
              stagger          = "20s"
              min_healthy_time = "1s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: logs}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.current(logs) == 1 && alloc.outdated(logs) == 2"
  eventually:
    - "alloc.current(logs) == 3"
