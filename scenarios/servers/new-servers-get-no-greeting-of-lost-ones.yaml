# All servers are lost while their greetings are under way, and new ones start at once at the same
# addresses. No connection outlives both of its ends, so the new servers form their own cluster.
format: sim/1
name: new-servers-get-no-greeting-of-lost-ones

cluster:
  servers: {count: 3, bootstrap_expect: 3}
  nodes: [{count: 1}]

world:
  net: {default: {delay: uniform(100ms..200ms)}}

timeline:
  - {at: 20s, do: restart, target: follower, restart: 1s}
  - {at: 21250ms, do: replace-servers}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(cluster.replaced)"]
