# A task is paused within the shutdown_delay of a rolling restart, and its agent is then killed.
# The next agent must repeat the delay: the pause has not signalled the task yet.
format: sim/1
name: a-pause-does-not-shorten-a-shutdown-delay

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver         = "exec"
              shutdown_delay = "8s"
            }
          }
        }

timeline:
  - {at: 30s, do: restart-job, job: web}
  - {at: 32s, do: pause-tasks, target: nodes, for: 20s}
  - {at: 33s, do: kill, target: nodes}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(task.recovered) && !mark(task.stopped)"
  eventually:
    - "alloc.running(web) == 1"
