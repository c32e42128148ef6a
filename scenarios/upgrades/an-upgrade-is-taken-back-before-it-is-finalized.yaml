# A cluster is upgraded from 0.2.0 (feature level 2) to 0.3.0 (level 3), one server at a time, while
# jobs change and clients write. The operators then roll everything back. Nothing is lost, because
# the upgrade was not finalized and so no data in the format of 0.3.0 was written. A request to
# finalize at that point has no effect. The operators upgrade again and this time finalize.
format: sim/1
name: an-upgrade-is-taken-back-before-it-is-finalized

cluster:
  servers: {count: 3, level: 2}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms}

load:
  - job: {id: web, type: service, count: 4, at: 1s, every: 15s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 30/s}

timeline:
  - {id: forth, at: 8s, do: upgrade, target: server(all), level: 3, gap: 5s, restart: 1s}
  - {id: back, at: 26s, do: downgrade, target: server(all), level: 2, gap: 5s, restart: 1s}
  - {id: nothing-to-finalize, at: 44s, do: finalize, target: server(2)}
  - {id: forth-again, at: 48s, do: upgrade, target: server(all), level: 3, gap: 5s, restart: 1s}
  - {id: finalize, at: 66s, do: finalize, target: server(1)}

phases:
  - {name: chaos, for: 72s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "cluster.level == 3 -> count(server.upgraded) == 6"
    - "!mark(server.refused.level)"
  sometimes:
    - "server.level(1) == 3 && server.level(3) == 2"
    - "server.level(1) == 3 && server.level(2) == 3 && server.level(3) == 3 && cluster.level == 2"
    - "server.level(1) == 2 && count(server.downgraded) == 3"
    - "mark(upgrade.finalized)"
    - "mark(register.written)"
  eventually:
    - "servers.up == 3 && cluster.level == 3"
    - "alloc.running(web) == 4 within 30s of liveness"
