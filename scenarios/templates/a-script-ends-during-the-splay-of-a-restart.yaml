# One change runs a script, and the next one restarts the task, each after a splay. A script may end
# after the restart was decided, so its event lies between those of the restart.
format: sim/1
name: a-script-ends-during-the-splay-of-a-restart

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 6
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: change-templates, job: web, for: 0s, mode: script}
  - {at: 20001ms, do: change-templates, job: web, for: 10s, mode: restart}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]
