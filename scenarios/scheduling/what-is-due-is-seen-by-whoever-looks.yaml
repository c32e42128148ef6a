# A node is disconnected, and its allocations must be replaced after a delay. Other evaluations
# overtake the delayed evaluation, because planning is slow and one node's eligibility changes
# constantly. Whichever evaluation is processed must place the replacements that are due.
format: sim/1
name: what-is-due-is-seen-by-whoever-looks

cluster:
  servers: {count: 3}
  nodes:
    - {count: 5, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

world:
  scheduler: {plan: 4s}

load:
  - job: {id: shop, type: service, count: 3, at: 3s, distinct_hosts: true, disconnect: {lost_after: 20m}}

timeline:
  - {id: cut, at: 60s, do: partition, target: "holder(alloc=shop[0])", for: 3m}
  - {id: out, every: 1s, do: make-ineligible, target: "holder(alloc=shop[1])"}
  - {id: in, every: 1300ms, do: make-eligible, target: "holder(alloc=shop[1])"}

phases:
  - {name: chaos, for: 5m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "alloc.unknown(shop) == 1 -> alloc.running(shop) == 3 within 75s"
  sometimes:
    - "alloc.unknown(shop) == 1 && alloc.running(shop) == 3"
  eventually:
    - "alloc.running(shop) == 3"
