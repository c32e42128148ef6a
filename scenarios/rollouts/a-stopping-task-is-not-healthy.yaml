# check_restart stops a task whose check has never passed. The stop takes longer than
# min_healthy_time, and no check runs meanwhile.
format: sim/1
name: a-stopping-task-is-not-healthy

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            update {
              min_healthy_time = "2s"
            }
            task "app" {
              driver = "exec"
              service {
                provider = "nomad"
                port = "80"
                check {
                  type = "tcp"
                  interval = "2s"
                  timeout = "1s"
                  check_restart {
                    limit = 1
                  }
                }
              }
            }
          }
        }

timeline:
  - {at: 4s, do: fail-checks, target: nodes, for: 15s}

check:
  sometimes: ["mark(task.stopped) && deployment.healthy(web) == 0"]
