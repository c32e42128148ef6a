# A system job's task uses up its restarts. As in Nomad, nothing reschedules it.
format: sim/1
name: a-failed-allocation-waits-for-the-next-evaluation

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: agent, type: system, restart_attempts: 0}

timeline:
  - {at: 60s, do: exit-tasks, target: node(1), code: 1}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  always: ["time < 61s || tasks.running(agent) == 1"]
