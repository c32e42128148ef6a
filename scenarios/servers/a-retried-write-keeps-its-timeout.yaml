# The removal of a server waits for another change of the members, and is proposed when its retry
# timer fires. It needs a new timer then, or a leader that cannot commit would never answer it.
format: sim/1
name: a-retried-write-keeps-its-timeout

cluster: {servers: 5}

timeline:
  - {at: 10s, do: hold, messages: append, for: 2s}
  - {at: 11s, do: remove-server, target: [follower(1), follower(2)]}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(message.held) && count(server.removed) == 2"
