# The task waits for its restart while the cluster is imported. Its next process is Drover's own,
# so a changed template restarts it at once, and not in turn as an adopted one.
format: sim/1
name: a-task-that-restarts-after-an-import-is-not-adopted
cluster:
  servers: 1
  nodes: [{count: 1}]
load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
            }
          }
        }
timeline:
  - {at: 23s, do: exit-tasks, target: nodes, code: 1}
  - {at: 23s, do: import-cluster, for: 8s}
  - {at: 50s, do: change-templates, job: web}
phases: [{name: chaos, for: 60s}]
