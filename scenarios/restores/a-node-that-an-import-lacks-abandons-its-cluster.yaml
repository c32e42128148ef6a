# A dead node is collected, and the cluster then moves to new servers. They refuse the node when it
# returns, until an operator tells it to abandon its cluster.
format: sim/1
name: a-node-that-an-import-lacks-abandons-its-cluster

cluster: {servers: 3, nodes: [{count: 2}]}

load:
  - job: {id: web, count: 2, at: 1s}

timeline:
  - {at: 10s, do: crash, target: "holder(alloc=web[0])", restart: 90s}
  - {at: 60s, do: collect-garbage}
  - {at: 70s, do: import-cluster, for: 10s}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(cluster.replaced)"]
  eventually: ["nodes.ready == 2 && alloc.running(web) == 2"]
