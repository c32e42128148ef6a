# Below level 4 the servers order a node's reports by their task events. A report arrives so late that its task has
# dropped all of those events. It must not set the running allocation back to pending.
format: sim/1
name: very-late-report-is-ignored-below-level-4

cluster:
  servers: {level: 3}
  nodes: [{count: 6, cpu: 4}]

load:
  - job:
      at: 1s
      hcl: |
        job "agent" {
          type = "system"
          group "main" {
            task "app" {
              driver = "docker"
            }
          }
        }

timeline:
  - {at: 27s, do: hold, messages: forwarded-request, from: follower, for: 180s}
  - {at: 29s, do: restart-tasks, target: nodes}
  - {at: 115s, do: restart-tasks, target: nodes}
  - {at: 120s, do: restart-tasks, target: nodes}
  - {at: 125s, do: restart-tasks, target: nodes}

phases:
  - {name: chaos, for: 210s}
  - {name: liveness, converge: 3m}
