# An operator keeps asking a cut-off node to renew its identity. Each request is tried as soon as
# the one before has failed, which is no retry without a back-off.
format: sim/1
name: an-operator-renews-an-identity-without-servers

cluster: {servers: 1, nodes: [{count: 1}]}

timeline:
  - {at: 5s, do: partition, target: node(1), for: 100s}
  - {at: 6s, every: 2s, do: renew-identity, target: node(1)}

phases: [{name: chaos, for: 110s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["nodes.up == 0"]
