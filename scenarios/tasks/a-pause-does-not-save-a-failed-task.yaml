# A failed change_script stops a task. A pause during that stop reaches only the other task.
format: sim/1
name: a-pause-does-not-save-a-failed-task
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 30s}}

load:
  - job:
      at: 1s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver       = "exec"
              kill_timeout = "30s"
              template {
                data        = "config"
                destination = "local/config"
                change_mode = "script"
                change_script {
                  command       = "fail"
                  fail_on_error = true
                }
              }
            }
            task "proxy" {
              driver = "exec"
            }
          }
        }
  - client: {kind: variable-writer, keys: 3, rate: 1/1s}

timeline:
  - {at: 30s, do: pause-tasks, target: nodes, for: 30s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "alloc.failed(web)"
