# A candidate gets its votes only after the others have committed entries of a later term. It owes
# only the entries of earlier terms, so the check `leader-completeness` raises no alarm.
format: sim/1
name: late-votes-elect-a-leader-of-a-past-term

cluster: {servers: 3}

timeline:
  - {at: 0, do: drop, messages: pre-vote, from: [server(2), server(3)], for: 4s}
  - {at: 0, do: hold, messages: vote-response, to: server(1), for: 4s}
  - {when: "mark(message.held)", do: suspend, target: server(1), for: 12s}
  - {at: 0, do: drop, messages: [pre-vote, vote, append, heartbeat], to: server(1), for: 18s}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(raft.leader.elected_late)"
  eventually:
    - "leader"
