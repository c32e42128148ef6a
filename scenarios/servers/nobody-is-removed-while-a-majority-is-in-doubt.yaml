# Three of five servers are down for two minutes, which is longer than the dead-server threshold.
# The remaining two must not form a cluster of their own. When one server returns and restores the
# quorum, the servers that are still down get the full threshold again, so no server is removed.
format: sim/1
name: nobody-is-removed-while-a-majority-is-in-doubt

cluster:
  servers: {count: 5}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 2, at: 1s, every: 60s}
  - client: {kind: cas-register, count: 2, keys: 2, rate: 5/s}

timeline:
  - {id: first-death, at: 5s, do: crash, target: server(1)}
  - {id: second-death, at: 6s, do: crash, target: server(2)}
  - {id: third-death, at: 7s, do: crash, target: server(3)}
  - {id: first-start, at: 130s, do: restart, target: server(3), restart: 1s}
  - {id: second-start, at: 170s, do: restart, target: server(1), restart: 1s}
  - {id: third-start, at: 171s, do: restart, target: server(2), restart: 1s}

phases:
  - {name: chaos, for: 200s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "mark(step.third-death) && !leader"
    - "mark(step.first-start) && leader"
  always:
    - "leader -> server.votes(1) && server.votes(2) && server.votes(3) within 1s"
  eventually:
    - "alloc.running(web) == 2 within 30s of liveness"
