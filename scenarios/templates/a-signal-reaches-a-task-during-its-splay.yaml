# A template changes, and the tasks get a signal while they wait for their splay. The event that
# gives the reason of a restart is then older than the signal's.
format: sim/1
name: a-signal-reaches-a-task-during-its-splay

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 4
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: change-templates, job: web, for: 30s}
  - {at: 21s, do: signal-tasks, target: nodes}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]
