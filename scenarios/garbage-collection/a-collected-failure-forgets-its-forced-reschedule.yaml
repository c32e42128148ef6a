# An operator forces a reschedule that finds no node. The job is then stopped and its failed
# allocation collected, so a later, halted rollout has nothing to replace.
format: sim/1
name: a-collected-failure-forgets-its-forced-reschedule
seed: 2

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - client: {kind: administrator, rate: 1/2s}
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            restart {
              attempts = 0
              mode     = "fail"
            }
            reschedule {
              attempts  = 0
              unlimited = false
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 8s, do: make-ineligible, target: nodes}
  - {at: 9s, do: exit-tasks, target: nodes, code: 1}
  - {at: 30s, do: stop-job, job: web}
  - {at: 31s, do: collect-garbage}
  - {at: 32s, do: register-job, job: web}
  - {at: 33s, do: fail-deployment, job: web, optional: true}
  - {at: 34s, do: make-eligible, target: nodes}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.failed(web) == 2"
    - "mark(probe.checks.forced_reschedule_collected)"
