# The worker's restart waits for the leader's end. Its next start finds the changed template anyway.
format: sim/1
name: a-task-that-awaits-its-restart-runs-no-script
seed: 560690
cluster:
  nodes: [{count: 1}]
world:
  tasks: {stop: uniform(0s..8s)}
load:
  - job:
      hcl: |
        job "service-2" {
          group "main" {
            task "worker" {
              driver = "exec"
            }
            task "app" {
              driver = "docker"
              leader = true
            }
          }
        }
timeline:
  - {at: 36s, do: change-templates, job: service-2, for: 5s, mode: restart}
  - {at: 36027ms, do: kill, target: nodes}
  - {at: 38s, do: change-templates, job: service-2, for: 0s, mode: script}
phases:
  - {name: chaos, for: 115s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.client.script_meets_pending_restart)"]
