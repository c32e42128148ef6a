# The servers are on three continents: a message between two of them takes 150 ms, and some messages
# are lost. Every server still serves reads and writes within about two round trips, and the first
# leader is still in office at the end.
format: sim/1
name: servers-that-are-far-apart

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}
  knobs: {request_timeout: 10s}

world:
  net:
    default: {delay: uniform(145ms..155ms), loss: 0.1%}

load:
  - job: {id: web, type: service, count: 3, at: 5s}
  - client: {kind: cas-register, count: 6, keys: 3, rate: 60/s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(register.read) >= 150"
    - "count(register.written) >= 50"
  always:
    - "count(raft.leader.elected) <= 1"
  eventually:
    - "alloc.running(web) == 3 within 30s of liveness"
