# A cluster that runs with raft_protocol 2 goes to 3, one server after the other, while jobs change
# and clients write. Both numbers stand side by side for a while; nobody may notice.
format: sim/1
name: rolling-raft-protocol-upgrade

cluster:
  servers: {count: 3, raft_protocol: 2}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms}

load:
  - job: {id: web, type: service, count: 4, at: 1s, every: 15s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 30/s}

timeline:
  - {id: roll, at: 8s, do: upgrade, target: server(all), raft_protocol: 3, gap: 8s, restart: 2s}

phases:
  - {name: chaos, for: 45s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "server.raft_protocol(1) == 3 && server.raft_protocol(3) == 2"
    - "count(server.upgraded) == 3"
    - "mark(register.written)"
  eventually:
    - "server.raft_protocol(1) == 3 && server.raft_protocol(2) == 3 && server.raft_protocol(3) == 3"
    - "alloc.running(web) == 4 within 30s of liveness"
