# Templates follow variables that keep changing, while agents crash and servers fail. No task reacts
# without a changed file, and at rest every file equals what the state says.
format: sim/1
name: swarm-of-templates

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2}
  knobs: {election_timeout: 400ms}

world:
  tasks: {render: "uniform(0ms..900ms)"}

swarm:
  families: [agent-crash, node-loss, full-disk, task-exit, task-requests, key-rotation, partition, pause, crash, loss, delay, slow-steps]
  share: 40%
  stability: {min: 1s, max: 15s}

load:
  - job: {id: proxy, count: 3, at: 1s, template: signal}
  - job: {id: web, count: 2, at: 1s, template: restart}
  - job: {id: api, count: 2, at: 1s, every: 25s, template: script, update: {max_parallel: 2}}
  - client: {kind: variable-writer, keys: 3, rate: 1/s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(task.changed) && mark(template.unchanged)"
