# Three servers go to the next release, one after the other, while jobs change and clients write. While
# they are mixed, an operator's word to finalize is refused, and so is what only the next release can
# do. One server goes back and comes again, with nothing lost. Then the upgrade is finalized: what
# the next release brought now happens, and a server that goes back is refused, until it comes again.
format: sim/1
name: rolling-upgrade-is-finalized

cluster:
  servers: {count: 3, level: 6}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms}

load:
  - job: {id: web, type: service, count: 4, at: 1s, every: 15s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 30/s}

timeline:
  - {id: first, at: 8s, do: upgrade, target: server(1), level: 7, restart: 1s}
  - {id: too-early, at: 13s, do: finalize, target: server(2)}
  - {id: gated, at: 14s, do: rehearse, target: server(1)}
  - {id: second, at: 16s, do: upgrade, target: server(2), level: 7, restart: 1s}
  - {id: third, at: 22s, do: upgrade, target: server(3), level: 7, restart: 1s}
  - {id: still-gated, at: 27s, do: rehearse, target: server(3)}
  - {id: back, at: 28s, do: downgrade, target: server(1), level: 6, restart: 1s}
  - {id: again, at: 34s, do: upgrade, target: server(1), level: 7, restart: 1s}
  - {id: finalize, at: 40s, do: finalize, target: server(1)}
  - {id: works, after: finalize + 3s, do: rehearse, target: server(2)}
  - {id: too-late, after: works + 3s, do: downgrade, target: server(3), level: 6, restart: 1s}
  - {id: comes-again, after: too-late + 8s, do: upgrade, target: server(3), level: 7, restart: 1s}

phases:
  - {name: chaos, for: 65s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "cluster.rehearsals > 0 -> cluster.level == 7"
  sometimes:
    - "server.level(1) == 7 && server.level(3) == 6 && cluster.level == 6"
    - "mark(upgrade.finalized.refused)"
    - "mark(upgrade.rehearsed.refused)"
    - "mark(upgrade.finalized)"
    - "mark(upgrade.rehearsed)"
    - "mark(server.refused.level)"
    - "servers.up == 2 && cluster.level == 7"
    - "mark(register.written)"
  eventually:
    - "servers.up == 3"
    - "cluster.level == 7 && cluster.rehearsals > 0"
    - "alloc.running(web) == 4 within 30s of liveness"
