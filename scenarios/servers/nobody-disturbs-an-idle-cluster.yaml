# The cluster gets no requests and no faults. The first leader stays in office, the nodes stay
# ready, and no log entry is written after all nodes have registered.
format: sim/1
name: nobody-disturbs-an-idle-cluster

cluster:
  servers: 3
  nodes: [{count: 3}]

phases:
  - {name: chaos, for: 20m}

check:
  always:
    - "count(raft.leader.elected) <= 1"
    - "leader.applied <= 20"
  eventually:
    - "nodes.ready == 3"
