# A node's clock is a day ahead for a while. After its correction, the node still renews identities
# in time.
format: sim/1
name: identities-are-renewed-after-a-clock-is-set-back

cluster: {nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s, identity_ttl: 20s}

timeline:
  - {at: 10s, do: jump-clock, target: node(1), by: 24h, for: 25s}

phases: [{name: chaos, for: 2m}]

check:
  sometimes: ["mark(identity.renewed)"]
