# A node is disconnected, and the node with the replacement is drained soon afterwards, so a second
# replacement starts on a third node. When the first node reconnects, its original allocation is
# kept. Only the current replacement is stopped.
format: sim/1
name: the-replacement-of-a-replacement-gives-way-as-well

cluster:
  servers: {count: 3}
  nodes:
    - {count: 6, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: shop, type: service, count: 4, at: 5s, distinct_hosts: true, restart_attempts: 0,
          disconnect: {lost_after: 20m, reconcile: keep_original}}

timeline:
  - {id: spare, at: 2s, do: make-ineligible, target: node(5)}
  - {id: reserve, at: 2s, do: make-ineligible, target: node(6)}
  - {id: open, at: 15s, do: make-eligible, target: node(5)}
  - {id: first, at: 20s, do: partition, target: node(1), for: 4m}
  - {id: more, when: "alloc.unknown(shop) == 1 && alloc.running(shop) == 4", do: make-eligible, target: node(6)}
  - {id: second, after: more + 2s, do: drain, target: node(5), deadline: 1s}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "alloc.running(shop) <= 4 within 20s"
    - "alloc.running(shop) >= 3 within 20s"
  sometimes:
    - "node.drained(5) == 1 && alloc.running(shop) == 4 && alloc.unknown(shop) == 1"
  eventually:
    - "alloc.running(shop) == 4 && alloc.returned(shop) == 1"
