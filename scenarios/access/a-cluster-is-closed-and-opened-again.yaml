# ACLs are enabled on the servers one at a time and then disabled again, while a job runs and
# clients write. No task starts twice, and no acknowledged write is lost.
format: sim/1
name: a-cluster-is-closed-and-opened-again

cluster:
  servers: 3
  nodes: [{count: 2}]

load:
  - job: {id: web, count: 4, at: 1s}
  - client: {kind: cas-register, count: 2, keys: 2, rate: 10/s}
  - client: {kind: token-holder, count: 2, rate: 10/s}

timeline:
  - {id: close, at: 10s, do: upgrade, target: server(all), acl: true, gap: 5s}
  - {id: open, at: 50s, do: downgrade, target: server(all), acl: false, gap: 5s}

phases:
  - {name: chaos, for: 75s}

check:
  always:
    - "alloc.total(web) <= 4"
    - "count(task.started) <= 4"
  sometimes:
    - "mark(token.accepted)"
    - "mark(token.refused)"
  eventually:
    - "alloc.running(web) == 4"
