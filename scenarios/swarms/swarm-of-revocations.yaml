# Short jobs come and go, while Vault and Consul fail and agents crash. Every token and every service
# of a task that has ended is removed in the end.
format: sim/1
name: swarm-of-revocations

cluster:
  servers: 1
  nodes:
    - {count: 1}

swarm:
  families: [vault-outage, consul-outage, agent-crash, task-exit]
  share: 80%
  stability: {min: 1s, max: 15s}

load:
  - job:
      id: api
      count: 2
      at: 1s
      every: 6s
      vault: {token_ttl: 5m}
      service: {provider: consul}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(vault.token.revoked) && mark(consul.deregistered)"
