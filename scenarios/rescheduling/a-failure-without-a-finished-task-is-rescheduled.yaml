# An allocation fails on a full disk before any task has run, so only its last change dates the
# failure. The plan that delays its replacement is such a change, and must not restart the delay.
format: sim/1
name: a-failure-without-a-finished-task-is-rescheduled

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 17s
      hcl: |
        job "work" {
          type = "batch"
          reschedule {
            attempts = 5
            delay = "15s"
          }
          task "app" {
            driver = "exec"
          }
        }

timeline:
  - {at: 5s, do: fill-disk, target: node(1), for: 13s}
  - {at: 5s, do: hold, messages: node-registration, for: 13s}
  - {at: 16500ms, do: hold, messages: response, for: 1s}
  - {at: 17200ms, do: pause-evaluations, target: leader}
  - {at: 25s, do: resume-evaluations, target: leader}

check:
  sometimes: ["alloc.failed(work) == 1"]
  eventually: ["alloc.complete(work) == 1"]
