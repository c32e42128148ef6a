# Batch work finishes while its replacement is being planned, so that part of the plan is dropped.
# With all_at_once, the rest must not be applied either.
format: sim/1
name: an-overtaken-plan-is-all-or-nothing

cluster: {servers: 1, nodes: [{count: 3}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 3s
      run_for: 60s
      hcl: |
        job "report" {
          type        = "batch"
          all_at_once = true
          group "main" {
            count = 3
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 30s, do: register-job, job: report}
  - {at: 30500ms, do: exit-tasks, target: "holder(alloc=report[2])", code: 0}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["job.version(report) == 1 && alloc.complete(report) == 1"]
