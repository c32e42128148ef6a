# A follower's disk is restored from a copy, so it lacks entries that it has acknowledged. It must
# halt, so that an operator replaces it.
format: sim/1
name: a-server-with-a-restored-disk-halts

cluster: {nodes: [{count: 1}]}

load:
  - job: {id: web, at: 12s}

timeline:
  - {at: 10s, do: rollback-disk, target: follower, for: 15s}

check:
  sometimes: ["mark(disk.rolled_back) && mark(disk.refused) && mark(server.replaced)"]
