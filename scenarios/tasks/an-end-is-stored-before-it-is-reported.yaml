# An allocation is stopped while its task waits for a restart, and the agent crashes before that is
# on its disk. It starts the task again without servers, so it must not have reported an end.
format: sim/1
name: an-end-is-stored-before-it-is-reported

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: db, at: 5s}

timeline:
  - {at: 3s, do: make-ineligible, target: node(2)}
  - {at: 20s, do: make-eligible, target: node(2)}
  - {at: 30s, do: exit-tasks, target: node(1), code: 1}
  - {at: 30100ms, do: stall-disk, target: node(1), for: 2s}
  - {at: 30200ms, do: drain, target: node(1), deadline: 1ms}
  - {at: 31500ms, do: partition, target: node(1), for: 6s}
  - {at: 31600ms, do: kill, target: node(1), restart: 1s}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 5m}

check:
  always:
    - "tasks.running(db) <= 1"
