# The canaries of a system job all have the same name. Each counts, so two healthy ones promote the
# deployment.
format: sim/1
name: system-canaries-count-by-node

cluster: {servers: 1, nodes: [{count: 4}]}

load:
  - job:
      at: 3s
      hcl: |
        job "logs" {
          type = "system"
          update {
            canary           = 50
            max_parallel     = 2
            auto_promote     = true
            min_healthy_time = "2s"
          }
          group "main" {
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: register-job, job: logs}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["deployment.canaries(logs) == 2"]
  eventually: ["alloc.current(logs) == 4"]
