# A new server crashes when it has only the start of the log, which does not mention it. Autopilot
# removes it as dead. It must ask to be taken in again when it starts.
format: sim/1
name: server-that-crashed-while-catching-up-returns
budget: {sim: 1h}

cluster:
  servers: {count: 3, retry_join: names}
  nodes: [{count: 1}]
  knobs: {max_message_bytes: 0, max_inflight_messages: 1}
world: {net: {default: {delay: 20ms}}}

load:
  - client: {kind: variable-writer, count: 2, rate: 2/1s}

timeline:
  - {at: 60s, do: wipe, target: server(3)}
  - {at: 65s, do: kill, target: server(3), restart: 134s}

phases:
  - {name: chaos, for: 220s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(server.admitted)"
