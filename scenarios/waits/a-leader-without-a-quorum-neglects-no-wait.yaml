# A node's heartbeat expires while the leader cannot commit. The leader has proposed the end of that
# wait, so the check `waits` raises no alarm.
format: sim/1
name: a-leader-without-a-quorum-neglects-no-wait

cluster: {servers: 3, nodes: [{count: 1}], knobs: {heartbeat_ttl: 3s}}

timeline:
  - {at: 10s, do: partition, target: node(1), for: 40s}
  - {at: 10s, do: drop, messages: append, for: 30s}
  - {id: expired, at: 35s, do: loss, p: 1%, for: 1s}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(step.expired) && leader && nodes.ready == 1"
    - "mark(step.expired) && nodes.ready == 0"
  eventually:
    - "nodes.ready == 1"
