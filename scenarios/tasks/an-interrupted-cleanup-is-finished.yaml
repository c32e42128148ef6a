# A full disk makes a node collect its finished allocations, and the agent is killed during the removal.
# The next agent finds the directories without a record, and removes them.
format: sim/1
name: an-interrupted-cleanup-is-finished

cluster:
  servers: 1
  nodes:
    - {count: 1}

world:
  tasks: {destroy: uniform(2s..3s)}

load:
  - job: {id: work, type: batch, count: 4, at: 1s, run_for: 1s}

timeline:
  - {id: press, at: 20s, do: disk-pressure, target: node(1), for: 20s}
  - {after: press + 1500ms, do: kill, target: node(1), restart: 1s}

check:
  eventually:
    - "count(allocation.collected) == 4 within 10s of liveness"
  sometimes:
    - "mark(node.leftover.found)"
