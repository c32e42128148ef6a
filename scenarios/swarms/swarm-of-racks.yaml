# Power and switch failures take down whole racks, and occasionally a datacenter. The affected
# allocations are replaced elsewhere as far as capacity allows, and every job is fully placed again
# once the machines are back.
format: sim/1
name: swarm-of-racks

cluster:
  servers: {count: 3}
  nodes:
    - {count: 6, racks: 3, datacenter: dc1}
    - {count: 4, racks: 2, datacenter: dc2}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 3s, request_timeout: 5s}

swarm:
  families: [rack-loss, datacenter-loss, agent-crash, crash]
  share: 70%
  stability: {min: 1s, max: 15s}

load:
  - job: {id: web, count: 8, at: 1s}
  - job: {id: apart, count: 4, at: 2s, distinct_hosts: true}
  - job: {id: tidy, type: batch, at: 3s, cron: "*/20 * * * * * *", run_for: 2s}
  - client: {kind: watcher, count: 10, rate: 20/s}

timeline:
  - {id: rack, at: 20s, do: lose, target: node(rack=r2), restart: 15s}
  - {id: datacenter, at: 45s, do: partition, target: node(datacenter=dc2), for: 12s}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 5m}

check:
  eventually: ["alloc.running(web) == 8", "alloc.running(apart) == 4"]
