# A new server crashes as soon as it has stored its leader's term, and is removed as dead. When it starts again,
# it has state on its disk, but no log and no address of a member. It must join again.
format: sim/1
name: server-that-crashed-while-joining-returns

cluster:
  servers: {count: 3}
  nodes: [{count: 1, cpu: 4}]
  knobs: {election_timeout: 2s}

world:
  net: {default: {delay: exp(min=0.2ms; mean=17ms)}}

timeline:
  - {at: 8s, do: crash-after-append, target: server(2), restart: 140s}
  - {at: 11s, do: wipe, target: server(2)}

phases:
  - {name: chaos, for: 169s}
  - {name: liveness, converge: 3m}
