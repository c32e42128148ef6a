# A removed server returns, stores a snapshot from just before its admission, crashes, and is removed
# again. It must ask to be taken in once more. Entry 9 registers it, and the next one admits it.
format: sim/1
name: a-half-admitted-server-returns

cluster:
  servers: 3
  knobs: {snapshot_entries: 1, max_message_bytes: 0, max_inflight_messages: 1}

timeline:
  - {at: 10s, do: crash, target: server(3), restart: 80s}
  - {id: cut, when: "server.applied(3) == 9", do: drop, messages: append, to: server(3), for: 1s}
  - {after: cut + 500ms, do: crash, target: server(3), restart: 80s}

phases: [{name: chaos, for: 190s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.server.half_admitted_server_removed)"
