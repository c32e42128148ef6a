# A node's second report waits for the first one to commit, and is proposed when its retry timer
# fires. It needs a new timer then, or a leader that cannot commit would never answer it.
format: sim/1
name: a-retried-write-keeps-its-timeout

cluster: {servers: 3, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s}

timeline:
  - {at: 10s, do: hold, messages: append, for: 4s}
  - {at: 11s, do: exit-tasks, target: node(1)}
  - {at: 12s, do: kill, target: node(1), restart: 100ms}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(message.held) && mark(node.agent.killed)"
  eventually:
    - "alloc.running(web) == 1"
