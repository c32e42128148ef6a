# One at a time, each server shuts down gracefully and returns with a new address. Later each server
# and each node agent changes its address while running. Peers learn a server's new address from the
# connections that it opens, whatever their logs say. The cluster is never without a leader for
# long, no acknowledged write is lost, and no task is affected.
format: sim/1
name: all-servers-move-one-after-the-other

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s}
  - client: {kind: cas-register, count: 4, keys: 3, rate: 60/s}

timeline:
  - {id: restarted, at: 6s, do: move, target: server(all), gap: 6s, restart: 2s}
  - {id: renumbered, at: 26s, do: move, target: server(all), gap: 8s}
  - {id: nodes, at: 28s, do: move, target: node(all), gap: 3s}
  - {id: agents, at: 40s, do: move, target: node(all), gap: 3s, restart: 1s}

phases:
  - {name: chaos, for: 55s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "leader == 0 -> leader > 0 within 5s"
    - "count(task.stopped) == 0"
  sometimes:
    - "count(server.moved) >= 6"
    - "count(node.moved) >= 6"
    - "count(server.stopped.in_order) >= 3"
  eventually:
    - "alloc.running(web) == 3 within 10s of liveness"
