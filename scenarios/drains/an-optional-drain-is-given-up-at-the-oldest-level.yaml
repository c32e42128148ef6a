# Feature level 1 has no drains, and nobody finalizes an upgrade. The servers refuse the request,
# and the job stays where it is.
format: sim/1
name: an-optional-drain-is-given-up-at-the-oldest-level

cluster: {servers: {level: 1}, nodes: [{count: 2}]}

load:
  - job: {id: web, count: 2}

timeline:
  - {at: 20s, do: drain, target: node(1), deadline: 0s, optional: true}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  always: ["time < 20s || tasks.running(web) == 2"]
