# An allocation fails and is collected while its update in place is being planned. The plan must not
# store it again as running.
format: sim/1
name: a-plan-does-not-bring-back-a-collected-allocation

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 5s}}

load:
  - job: {id: web, at: 3s, restart_attempts: 0, reschedules: false}

timeline:
  - {at: 40s, do: register-job, job: web, in_place: true}
  - {at: 41s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 43s, do: collect-garbage}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["job.version(web) == 1 && alloc.total(web) == 0"]
