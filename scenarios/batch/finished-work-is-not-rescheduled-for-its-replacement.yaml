# The replacement of disconnected batch work fails. While its reschedule is being planned, the
# original returns and reports that the work is done. The plan must not run it again.
format: sim/1
name: finished-work-is-not-rescheduled-for-its-replacement

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}
world: {scheduler: {plan: 6s}}

load:
  - job:
      at: 3s
      run_for: 60s
      hcl: |
        job "work" {
          type = "batch"
          group "main" {
            disconnect { lost_after = "10m" }
            restart { attempts = 0 }
            reschedule { attempts = 2 }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 12s}
  - {at: 15s, do: kill, target: node(1), restart: 67s}
  - {at: 72s, do: exit-tasks, target: node(2), code: 1}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.failed(work) == 1 && alloc.complete(work) == 1"]
