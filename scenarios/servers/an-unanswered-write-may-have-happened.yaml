# Followers never hear the answers to the writes that they forward, so clients read values whose
# writers have no answer. The history is linearizable all the same.
format: sim/1
name: an-unanswered-write-may-have-happened

cluster: {servers: 3}

load:
  - client: {kind: cas-register, count: 4, keys: 1}

timeline:
  - {at: 5s, do: drop, messages: [forwarded-response, append], to: follower, for: 15s}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(register.unknown) && mark(register.read)"
