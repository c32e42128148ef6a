# A node that runs an allocation of the job disappears for good, another one for a while. The servers
# notice by the missing heartbeats, mark what ran there as lost and place it on the nodes that are
# left: never twice, never above what a node has.
format: sim/1
name: lost-node-is-replaced

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 2, mem: 4GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: api, type: service, count: 4, at: 1s, cpu: 800, mem: 512MiB}

timeline:
  - {id: gone, when: "alloc.running(api) == 4", do: lose, target: "holder(alloc=api[0])"}
  - {id: away, after: gone + 15s, do: lose, target: "holder(alloc=api[1])", restart: 20s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "mark(node.lost)"
    - "alloc.lost(api) >= 1"
    - "nodes.ready <= 3"
  eventually:
    - "alloc.running(api) == 4 within 1m of liveness"
