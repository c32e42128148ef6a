# Three empty servers and two nodes start together. Without faults, the join handshake, the first
# election and the nodes' registrations take less than five seconds in all.
format: sim/1
name: three-servers-form-a-cluster-in-five-seconds

cluster:
  servers: {count: 3, bootstrap_expect: 3}
  nodes:
    - {count: 2}

phases:
  - {name: chaos, for: 10s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "leader && nodes.ready == 2 within 5s"
  sometimes:
    - "mark(cluster.formed)"
