# An operator takes servers out for good: one that is dead, one that lives and hears of it, one that is
# cut off and does not, and at last the leader itself. Nobody who was taken out comes back by itself,
# also after a restart with its old disk, or deposes who stays; whoever is let in again, the first time
# while it is out of reach, catches up and only then votes. Writes go on all the time.
format: sim/1
name: members-come-and-go

cluster:
  servers: {count: 5}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms, snapshot_entries: 60, trailing_entries: 10}

load:
  - job: {id: web, type: service, count: 3, at: 1s, every: 20s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 30/s}

timeline:
  - {id: death, at: 5s, do: crash, target: server(1)}
  - {id: dead-out, at: 7s, do: remove-server, target: server(1)}
  - {id: alive-out, at: 9s, do: remove-server, target: server(2)}
  - {id: dead-back, at: 12s, do: restart, target: server(1), restart: 1s}
  - {id: unreachable, at: 19500ms, do: partition, target: server(1), for: 2s}
  - {id: first-in, at: 20s, do: add-server, target: server(1)}
  - {id: cut, at: 28s, do: partition, target: server(3), for: 8s}
  - {id: cut-out, at: 30s, do: remove-server, target: server(3)}
  - {id: second-in, at: 38s, do: add-server, target: server(2)}
  - {id: leader-out, at: 46s, do: remove-server, target: leader}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(server.removed) == 4"
    - "count(server.added) == 2"
    - "server.removed(1) && mark(server.restarted)"
    - "server.removed(2)"
    - "server.removed(3) && !server.member(3)"
    - "server.member(1) && !server.votes(1)"
    - "server.votes(1) && mark(step.first-in)"
    - "mark(raft.snapshot.sent)"
  always:
    - "server.removed(1) && leader -> !server.member(1) within 5s"
    - "mark(step.leader-out) -> leader within 3s"
  eventually:
    - "server.votes(2) && !server.member(3)"
    - "alloc.running(web) == 3 within 30s of liveness"
