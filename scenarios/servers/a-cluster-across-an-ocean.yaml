# Three servers have a round-trip time of 300 ms and some packet loss in both directions. Clients
# get up-to-date responses from every server, and the first leader stays in office.
format: sim/1
name: a-cluster-across-an-ocean

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}

world:
  net:
    far:
      - {between: [1, 2, 3], delay: uniform(145ms..155ms), loss: 0.1%}

load:
  - job: {id: web, type: service, count: 2, at: 6s}
  - client: {kind: cas-register, count: 6, keys: 4, rate: 12/s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(register.read) >= 100"
    - "count(register.written) >= 50"
    - "leader > 0 && count(raft.leader.elected) == 1"
  eventually:
    - "alloc.running(web) == 2 within 10s of liveness"
