# A node's clock is a day ahead for a while. After its correction, the node still renews leases, and
# replaces the tokens that reach their maximum TTL.
format: sim/1
name: leases-are-renewed-after-a-clock-is-set-back

cluster: {nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s, template: signal, vault: {token_ttl: 20s, lease_ttl: 30s}}
  - job: {id: api, at: 3s, vault: {token_ttl: 20s, token_max_ttl: 20s}}

timeline:
  - {at: 14s, do: jump-clock, target: node(1), by: 24h, for: 22s}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 1m}
