# A roll-out of raft_protocol 3 stops half-way and stays there: servers of protocol 2 and 3 form one
# cluster for long, and its members change meanwhile. Protocol 2 knows voters only, so whoever is let in
# votes at once; servers of 2 are taken out by address, those of 3 by id. Leaders of both kinds fall,
# and the roll-out ends in the end.
format: sim/1
name: raft-protocols-mixed-for-long

cluster:
  servers: {count: 5, raft_protocol: 2}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms, snapshot_entries: 60, trailing_entries: 10}

load:
  - job: {id: web, type: service, count: 2, at: 1s, every: 20s}
  - client: {kind: cas-register, count: 2, keys: 2, rate: 10/s}

timeline:
  - {id: first, at: 5s, do: upgrade, target: server(1), raft_protocol: 3, restart: 1s}
  - {id: second, at: 8s, do: upgrade, target: server(2), raft_protocol: 3, restart: 1s}
  - {id: out-by-address, at: 15s, do: remove-server, target: server(4)}
  - {id: in-as-voter, at: 22s, do: add-server, target: server(4)}
  - {id: fall, at: 30s, do: crash, target: leader, restart: 4s}
  - {id: out-by-id, at: 38s, do: remove-server, target: server(1)}
  - {id: in-again, at: 45s, do: add-server, target: server(1)}
  - {id: fall-again, at: 52s, do: crash, target: leader, restart: 4s}
  - {id: go-back, at: 60s, do: downgrade, target: server(2), raft_protocol: 2}
  - {id: rest, at: 70s, do: upgrade, target: server(all), raft_protocol: 3, gap: 4s, restart: 1s}

phases:
  - {name: chaos, for: 95s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(server.removed) == 2"
    - "count(server.added) == 2"
    - "mark(server.refused.downgrade)"
    - "server.raft_protocol(1) == 3 && server.raft_protocol(5) == 2 && mark(step.fall-again)"
  always:
    - "server.member(1) -> server.votes(1)"
    - "server.member(4) -> server.votes(4)"
  eventually:
    - "server.votes(1) && server.votes(4)"
    - "server.raft_protocol(2) == 3 && server.raft_protocol(5) == 3"
    - "alloc.running(web) == 2 within 30s of liveness"
