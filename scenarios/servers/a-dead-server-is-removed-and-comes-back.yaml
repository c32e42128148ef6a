# Two of five servers die and stay down, so they are removed as dead servers. Three voters remain.
# When a third server dies, which would have cost five voters their quorum, the other two still have
# a leader and accept writes. Then all dead servers restart with their old disks, rejoin and become
# voters.
format: sim/1
name: a-dead-server-is-removed-and-comes-back

cluster:
  servers: {count: 5}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {snapshot_entries: 200, trailing_entries: 20}

load:
  - job: {id: web, type: service, count: 3, at: 1s, every: 40s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 5/s}

timeline:
  - {id: first-death, at: 5s, do: crash, target: server(1)}
  - {id: second-death, at: 10s, do: crash, target: server(2)}
  - {id: third-death, at: 90s, do: crash, target: leader}
  - {id: first-start, at: 120s, do: restart, target: server(1), restart: 1s}
  - {id: second-start, at: 130s, do: restart, target: server(2), restart: 1s}

phases:
  - {name: chaos, for: 180s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "mark(step.second-death) && !server.member(1) && !server.member(2)"
    - "mark(step.second-start) && server.votes(1) && server.votes(2)"
  always:
    - "mark(step.third-death) -> leader within 5s"
  eventually:
    - "alloc.running(web) == 3 within 30s of liveness"
