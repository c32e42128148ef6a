# A job is purged while a plan that changes its deployment is being computed. The plan must not
# bring the deployment back.
format: sim/1
name: a-purge-overtakes-a-plan

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job: {id: logs, type: system, at: 3s, update: {min_healthy_time: 40s}}

timeline:
  - {at: 20s, do: purge-node, target: node(1)}
  - {at: 21s, do: stop-job, job: logs, purge: true}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["tasks.running(logs) == 2"]
