# A broken template fails the first deployment, whose failures are then not replaced. They use the
# disruption budget, so the one healthy instance keeps its old file when the template is corrected.
format: sim/1
name: a-failed-deployment-halts-a-rolling-restart

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: web, count: 2, at: 2s, rolling: true, restart_attempts: 0, service: {check: 1s, restart_limit: 2}, update: {max_parallel: 1}}

timeline:
  - {at: 1s, do: pause, target: node(2), for: 8s}
  - {at: 4s, do: partition, target: node(1), for: 13s}
  - {at: 5s, do: change-templates, job: web, broken: true}
  - {at: 200s, do: change-templates, job: web}

phases: [{name: chaos, for: 210s}, {name: liveness, converge: 10m}]

check:
  always: ["time < 200s || tasks.running(web) == 1"]
