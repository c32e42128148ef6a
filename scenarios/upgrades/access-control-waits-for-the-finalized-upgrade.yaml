# Servers at the feature level of 0.2.0 are upgraded with ACLs enabled. No token is created before
# the upgrade is finalized, so the servers can still be rolled back. After finalization, tokens
# work.
format: sim/1
name: access-control-waits-for-the-finalized-upgrade

cluster:
  servers: {count: 3, level: 2}
  nodes: [{count: 2}]

load:
  - job: {id: web, count: 2, at: 1s}
  - client: {kind: token-holder, count: 2, rate: 10/s}

timeline:
  - {id: up, at: 10s, do: upgrade, target: server(all), level: 3, acl: true, gap: 4s}
  - {id: back, at: 30s, do: downgrade, target: server(all), level: 2, acl: false, gap: 4s}
  - {id: again, at: 50s, do: upgrade, target: server(all), level: 3, acl: true, gap: 4s}
  - {id: finalize, at: 70s, do: finalize, target: leader}

phases:
  - {name: chaos, for: 85s}

check:
  always:
    - "mark(token.accepted) -> mark(step.finalize)"
    - "count(task.started) <= 2"
  sometimes:
    - "mark(token.accepted)"
