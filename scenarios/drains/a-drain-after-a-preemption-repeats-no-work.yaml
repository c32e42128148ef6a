# A batch allocation is preempted and replaced. Its node is drained while the task is still stopping.
# The replacement must run to its end, and only once.
format: sim/1
name: a-drain-after-a-preemption-repeats-no-work

cluster: {nodes: [{count: 1, cpu: 2}, {count: 1, cpu: 4}]}

world: {tasks: {stop: 4s}}

load:
  - job:
      at: 5s
      run_for: 20s
      hcl: |
        job "report" {
          type = "batch"
          priority = 20
          group "main" {
            restart {
              attempts = 0
              mode = "fail"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 500
              }
            }
          }
        }
  - job: {id: logs, type: system, at: 10s, cpu: 1900}

timeline:
  - {at: 11s, do: drain, target: node(1), deadline: 1s}
