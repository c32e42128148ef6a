# A rollout that awaits its promotion replaces a failed allocation with the old version, which has
# left the job's history. The allocation is collected during the plan, and the version with it. The
# job must be planned again: else the placement is dropped, and the node stays without the job.
format: sim/1
name: a-plan-does-not-place-a-collected-version

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 4s}}

load:
  - job: {id: agent, type: system, at: 3s, restart_attempts: 0,
          update: {canary: 50, by_hand: true, healthy_deadline: 20m, progress_deadline: 30m}}

timeline:
  - {at: 20s, do: pause-evaluations, target: leader}
  - {at: 21s, do: register-job, job: agent}
  - {at: 22s, do: register-job, job: agent}
  - {at: 23s, do: register-job, job: agent}
  - {at: 24s, do: register-job, job: agent}
  - {at: 25s, do: register-job, job: agent}
  - {at: 26s, do: register-job, job: agent}
  - {at: 27s, do: resume-evaluations, target: leader}
  - {at: 70s, do: exit-tasks, target: node(1), code: 1}
  - {at: 75s, do: make-ineligible, target: node(1), for: 5s}
  - {at: 82s, do: collect-garbage}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["job.version(agent) == 6 && alloc.total(agent) == 1"]
