# While one server is down, the other two change their addresses at the same moment. Neither knows
# the other's new address, so there is no leader. The third server returns at its old address. Both
# dial it, so it learns their addresses and passes each one on to the other server.
format: sim/1
name: two-servers-move-while-the-third-is-away

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 2, at: 1s}
  - client: {kind: cas-register, count: 3, keys: 2, rate: 30/s}

timeline:
  - {id: away, at: 6s, do: stop, target: server(3), restart: 20s}
  - {id: first, at: 10s, do: move, target: server(1)}
  - {id: second, at: 10s, do: move, target: server(2)}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "servers.up == 3 -> leader > 0 within 8s"
  sometimes:
    - "leader == 0 && servers.up == 2"
    - "count(server.moved) == 2"
    - "mark(network.sent_to_an_old_address)"
  eventually:
    - "alloc.running(web) == 2 within 10s of liveness"
