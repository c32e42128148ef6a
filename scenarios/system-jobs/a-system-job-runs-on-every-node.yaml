# A log shipper runs once on every node of its class and on no other, and a one-off clean-up job runs
# to its end once on each. Nodes disappear and come back, the leader crashes, the shipper gets a new
# version that rolls over the nodes one by one: whatever node is there in the end has the newest
# shipper exactly once, and nodes that a constraint rules out are no failure.
format: sim/1
name: a-system-job-runs-on-every-node

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 2, mem: 4GiB, class: worker}
    - {count: 2, cpu: 2, mem: 4GiB, class: edge}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: shipper, type: system, at: 1s, cpu: 200, mem: 128MiB, class: worker}
  - job: {id: cleanup, type: sysbatch, at: 2s, cpu: 100, mem: 64MiB, run_for: 5s}
  - job: {id: api, type: service, count: 3, at: 1s, cpu: 400, mem: 256MiB}

timeline:
  - {id: gone, when: "alloc.running(shipper) == 4 && alloc.complete(cleanup) == 6", do: lose,
     target: "node(1)", restart: 15s}
  - {id: change, after: gone + 20s, do: register-job, job: shipper}
  - {id: crash, after: change + 2s, do: crash, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "mark(node.lost)"
    - "alloc.lost(shipper) >= 1"
    - "alloc.complete(cleanup) == 6"
    - "alloc.running(shipper) == 4"
  eventually:
    - "alloc.running(shipper) == 4 within 1m of liveness"
    - "alloc.running(api) == 3 within 1m of liveness"
    - "job.blocked(shipper) == 0 within 1m of liveness"
