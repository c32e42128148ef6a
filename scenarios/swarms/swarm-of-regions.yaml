# Five regions of three servers suffer crashes, pauses and partitions within and between them. An
# operator writes global objects, revokes tokens, moves the authority and deploys multiregion jobs.
# One region is upgraded during the run, and one stays at feature level 3.
format: sim/1
name: swarm-of-regions
cluster: {servers: 3, nodes: [{count: 2}], knobs: {acl: true}}
# A multiregion job needs all of its regions at once, so each region draws few faults.
swarm:
  families: [crash, pause, partition, loss, small-snapshots]
  share: 25%
  stability: {min: 200ms, max: 4s}
phases: [{name: chaos, for: 90s}]
regions:
  - name: east
    check: {sometimes: ["mark(region.token.revoked)", "deployment.successful(web)"]}
  - name: west
  - name: south
  - name: north
    cluster: {servers: {count: 3, level: 3}, nodes: [{count: 2}], knobs: {acl: true}}
    timeline:
      - {at: 5s, do: upgrade, target: servers, level: 4, gap: 4s, restart: 1s, optional: true}
      - {at: 25s, every: 10s, do: finalize, target: leader, optional: true}
  - name: old
    cluster: {servers: {count: 3, level: 3}, knobs: {acl: true}}
federation:
  authority: east
  swarm: true
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 1}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
    - id: api
      count: 2
      update: {min_healthy_time: 1s, healthy_deadline: 8s, progress_deadline: 10s, auto_revert: true}
      strategy: {max_parallel: 2, on_failure: fail_all}
      regions: [{name: south}, {name: north}, {name: east}, {name: west}]
    - id: cache
      count: 0
      update: {min_healthy_time: 1s, healthy_deadline: 8s, progress_deadline: 10s, canary: 1,
               auto_promote: true}
      strategy: {max_parallel: 1, on_failure: fail_local}
      regions: [{name: west, count: 2}, {name: east, count: 0}, {name: south}]
