# A task waits for a sealed Vault, and then starts. Its agent restarts and keeps the token and the lease.
# A longer outage lets both expire, and the task restarts with new ones. Its end revokes them.
# Another task is stopped while it waits, and never gets a token.
format: sim/1
name: a-task-outlasts-a-sealed-vault

cluster:
  servers: 1
  nodes:
    - {count: 1}

load:
  - job: {id: api, count: 1, at: 2s, template: restart, vault: {token_ttl: 30s, lease_ttl: 20s}}
  - job: {id: brief, count: 1, at: 2s, vault: {change_mode: noop}}

timeline:
  - {at: 1s, do: fail-vault, outage: sealed, for: 9s}
  - {at: 6s, do: stop-job, job: brief}
  - {at: 25s, do: kill, target: node(1), restart: 3s}
  - {id: outage, at: 45s, do: fail-vault, outage: no-leader, for: 40s}
  - {id: end, at: 170s, do: stop-job, job: api}

phases:
  - {name: chaos, for: 180s}

check:
  always:
    - "!mark(step.outage) -> count(vault.token.issued) <= 1 && count(vault.lease.issued) <= 1"
    - "mark(step.end) -> mark(vault.token.revoked) within 3s"
  eventually:
    - "count(vault.token.replaced) == 1 && count(vault.lease.issued) == 2 within 1s of liveness"
