# A node is partitioned for longer than its heartbeat TTL. Its service instances are removed from
# the catalog while its tasks keep running, and are registered again when the node returns.
format: sim/1
name: a-node-that-returns-registers-again

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 8, mem: 16GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: web, type: service, count: 4, at: 3s, distinct_hosts: true, service: {check: 2s},
          disconnect: {lost_after: 1h, replace: false}}

timeline:
  - {id: cut, at: 20s, do: partition, target: node(2), for: 40s}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "count(task.started) <= 4"
  sometimes:
    - "alloc.unknown(web) == 1 && service.instances(web) == 3"
  eventually:
    - "service.passing(web) == 4"
