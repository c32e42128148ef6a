# Followers learn that their connection to the leader was reset, and stop waiting for the writes that
# they have forwarded. Whatever they answer agrees with the history.
format: sim/1
name: a-reset-connection-loses-no-acknowledged-write

cluster: {servers: 3, nodes: [{count: 1}]}

load:
  - client: {kind: variable-writer, rate: 20/s}

timeline:
  - {at: 5s, every: 3s, do: suspect, target: leader, optional: true}

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 2m}]
