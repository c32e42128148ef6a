# A server that has run with raft_protocol 3 is configured for 2: it must refuse to start. The other
# two carry on. Another server finds garbage in its version file: that is worth a warning and no more.
# In the end the first one is configured for 3 again and comes back with nothing lost.
format: sim/1
name: raft-protocol-downgrade-is-refused

cluster:
  servers: {count: 3, raft_protocol: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 2, at: 1s}
  - client: {kind: cas-register, count: 2, keys: 1, rate: 10/s}

timeline:
  - {id: down, at: 8s, do: downgrade, target: server(1), raft_protocol: 2}
  - {id: garbage, at: 12s, do: corrupt-version-file, target: server(2), content: "not a number"}
  - {id: reread, after: garbage + 1s, do: restart, target: server(2), restart: 1s}
  - {id: up, at: 24s, do: upgrade, target: server(1), raft_protocol: 3}

phases:
  - {name: chaos, for: 35s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "mark(server.refused.downgrade)"
    - "mark(server.version.warned)"
    - "servers.up == 2 && leader"
  eventually:
    - "servers.up == 3"
    - "alloc.running(web) == 2 within 30s of liveness"
