# A follower was away for so long that the log has forgotten what it needs. Its snapshot is cut into many
# small parts, and the road is bad: parts are lost, doubled and overtaken; the link is cut in the middle
# and what arrived is not sent again; then the receiver dies in the middle, and then the leader. In
# the end all agree.
format: sim/1
name: snapshot-in-parts-over-a-bad-link

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms, snapshot_entries: 60, trailing_entries: 5, snapshot_part_bytes: 48,
          request_timeout: 5s}

world:
  net:
    default: {delay: exp(min=0.2ms; mean=5ms), loss: 1%, dup: 1%, reorder: 2%}

load:
  - job: {id: web, type: service, count: 2, at: 1s}
  - client: {kind: cas-register, count: 4, keys: 3, rate: 80/s}

timeline:
  - {id: away, at: 4s, do: crash, target: follower, restart: 10s}
  - {id: cut, at: 14500ms, do: partition, target: minority, for: 1s}
  - {id: away-again, at: 25s, do: crash, target: follower, restart: 10s}
  - {id: dies, at: 35200ms, do: crash, target: follower, restart: 300ms}
  - {id: leader-dies, at: 36s, do: crash, target: leader, restart: 2s}

phases:
  - {name: chaos, for: 45s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "mark(raft.snapshot.sent)"
    - "mark(raft.snapshot.resumed)"
  eventually:
    - "alloc.running(web) == 2 within 60s of liveness"
