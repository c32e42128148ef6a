# The leader is cut off together with one other server of five. The majority elects its own leader and
# goes on; the old one can commit nothing. Then one direction of a link fails for a while. After the
# healing all agree, and what the minority had merely proposed is gone without a trace.
format: sim/1
name: minority-partition-heals

cluster:
  servers: {count: 5}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms, request_timeout: 5s}

world:
  net:
    default: {delay: exp(min=0.2ms; mean=2ms), loss: 0.5%, dup: 1%, reorder: 1%}

load:
  - job: {id: web, type: service, count: 3, at: 2s}
  - client: {kind: cas-register, count: 4, keys: 2, rate: 40/s}

timeline:
  - {id: split, at: 8s, do: partition, target: minority, for: 10s}
  - {id: half-deaf, at: 22s, do: partition, from: leader, to: follower(1), for: 6s}
  - {id: new-job, at: 12s, do: register-job, job: web, count: 5}

phases:
  - {name: chaos, for: 35s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "mark(network.cut)"
    - "mark(network.cut.one_way)"
    - "count(raft.leader.elected) >= 2"
    - "mark(register.refused)"
  eventually:
    - "alloc.running(web) == 5 within 30s of liveness"
