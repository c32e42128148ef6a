# Two changes overlap. Their scripts have the same command but other arguments, so both run.
format: sim/1
name: two-scripts-with-one-command-both-run
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 1s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              template {
                data        = "config"
                destination = "local/config"
                change_mode = "script"
                change_script {
                  command = "local/reload"
                  args    = ["config"]
                }
              }
            }
          }
        }
  - client: {kind: variable-writer, keys: 3, rate: 1/1s}

timeline:
  - {at: 15s, do: change-templates, job: web, mode: script, for: 20s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(task.script_ran)"
