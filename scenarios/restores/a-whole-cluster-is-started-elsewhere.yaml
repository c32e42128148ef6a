# All machines are stopped and restarted in another network, so every stored server address is
# wrong. The servers rejoin through host names, which resolve to the new addresses, and the cluster
# recovers with all acknowledged writes.
format: sim/1
name: a-whole-cluster-is-started-elsewhere

cluster:
  servers: {count: 3, retry_join: names}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 2, at: 1s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 30/s}

timeline:
  - {id: elsewhere, at: 8s, do: move, target: server(all), restart: 5s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "servers.up == 3 -> leader > 0 within 10s"
  sometimes:
    - "servers.up == 0"
    - "count(server.moved) == 3"
    - "mark(server.greeted)"
  eventually:
    - "alloc.running(web) == 2 within 10s of liveness"
