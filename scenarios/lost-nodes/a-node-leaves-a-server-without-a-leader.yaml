# A server is cut off from its peers, but still answers the nodes. A node whose watch
# stayed on that server would not hear of new work for minutes.
format: sim/1
name: a-node-leaves-a-server-without-a-leader

cluster:
  servers: 3
  nodes:
    - {count: 6}

load:
  - job: {id: agent, type: system, at: 1s}
  - job: {id: late, type: system, at: 30s}

timeline:
  - {at: 10s, do: partition, from: server(1), to: [server(2), server(3)]}
  - {at: 10s, do: partition, from: [server(2), server(3)], to: server(1)}

phases:
  - {name: chaos, for: 70s}

check:
  always:
    - "job.exists(late) -> tasks.running(late) == 6 within 25s"
  sometimes:
    - "mark(node.failed_over)"
