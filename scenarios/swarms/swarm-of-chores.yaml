# Node agents are unreachable just long enough to be marked down, while short batch tasks finish and
# planning is slow. As a result, an agent often reports finished work while the scheduler is
# planning to run that work again.
format: sim/1
name: swarm-of-chores

cluster:
  servers: {count: 1}
  nodes:
    - {count: 3, cpu: 8, mem: 16GiB}
  knobs: {heartbeat_ttl: 500ms}

world:
  scheduler: {plan: "uniform(500ms..2500ms)"}

swarm:
  families: [agent-crash, partition]
  share: 100%
  stability: {min: 1s, max: 3s}

load:
  - job: {id: chore, type: batch, count: 6, at: 1s, every: 8s, cpu: 100, run_for: 2500ms}

timeline:
  - {at: 4s, every: 8s, do: crash, target: node(random), restart: 2s}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(task.completed)"
