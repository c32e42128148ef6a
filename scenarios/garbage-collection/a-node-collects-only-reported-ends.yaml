# A slow agent learns of a task's exit and of its full disk in one step. It keeps the allocation until
# the servers know of the end, because they would have it run again.
format: sim/1
name: a-node-collects-only-reported-ends
seed: 2

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: uniform(0s..5s)}}

load:
  - job: {id: work, type: batch, count: 8, at: 1s, run_for: 20s}

timeline:
  - {at: 10s, do: disk-pressure, target: node(1), for: 30s}
  - {at: 15s, do: slow, target: node(1), delay: 1500ms, for: 15s}

check:
  sometimes:
    - "mark(allocation.collected)"
    - "mark(probe.client.collection_meets_unreported_end)"
