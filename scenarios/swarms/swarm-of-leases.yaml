# Tasks hold Vault tokens, leased credentials and Consul services, while Vault and Consul fail and
# agents crash. No lease outlives its task, and no task keeps an expired secret.
format: sim/1
name: swarm-of-leases

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2}
  knobs: {election_timeout: 400ms}

swarm:
  families: [vault-outage, consul-outage, agent-crash, node-loss, full-disk, task-exit, task-requests, scale, drain, partition, crash, slow-steps, slow-cleanups]
  share: 30%
  stability: {min: 1s, max: 25s}

load:
  - job:
      id: proxy
      count: 2
      at: 1s
      template: signal
      vault: {change_mode: signal, token_ttl: 20s, token_max_ttl: 45s, lease_ttl: 10s, lease_max_ttl: 30s}
      service: {provider: consul, of: group}
  - job:
      id: api
      count: 2
      at: 1s
      every: 40s
      template: restart
      vault: {token_ttl: 10s}
      service: {provider: consul, check: 2s}
      update: {max_parallel: 2}
  - job:
      id: report
      type: batch
      count: 2
      at: 2s
      run_for: 55s
      template: noop
      vault: {change_mode: noop, token_ttl: 60s, token_max_ttl: 60s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(vault.token.replaced) && mark(vault.lease.renewed) && mark(vault.token.revoked)"
    - "mark(consul.deregistered)"
