# Every fault site fires while a job is rolled out, a node is drained, a server catches up from a
# snapshot and garbage is collected. Production can have each outcome, so all checks still hold.
format: sim/1
name: fault-sites-force-rare-outcomes
cluster:
  servers: 3
  nodes: [{count: 2}]
  knobs: {acl: true, tick: 250ms, snapshot_entries: 30, trailing_entries: 0, snapshot_part_bytes: 4096}
world:
  net: {default: {delay: exp(min=0.2ms; mean=5ms), reorder: 10%}}
  scheduler: {plan: 30ms}
load:
  - job: {id: web, count: 6, at: 3s, update: {max_parallel: 3}}
  - job: {id: daemon, type: system, at: 3s}
  - client: {kind: token-holder, rate: 1/2s}
  - client: {kind: watcher, rate: 1/2s}
timeline:
  - {at: 1s, do: force, site: plan-overtaken, for: 40s}
  - {at: 1s, do: force, site: plan-rejected, for: 40s}
  - {at: 1s, do: force, site: proposal-refused, for: 40s}
  - {at: 1s, do: force, site: read-refused, for: 40s}
  - {at: 1s, do: force, site: snapshot-part-dropped, for: 40s}
  - {at: 1s, do: force, site: start-deferred, for: 40s}
  - {at: 1s, do: force, site: append-cut, for: 40s}
  - {at: 1s, do: force, site: apply-cut, for: 40s}
  - {at: 1s, do: force, site: report-cut, for: 40s}
  - {at: 1s, do: force, site: closing-cut, p: 100%, for: 40s}
  - {at: 1s, do: force, site: drain-cut, p: 100%, for: 40s}
  - {at: 1s, do: force, site: collection-cut, for: 40s}
  - {at: 1s, do: force, site: scheduler-forgets, for: 40s}
  - {at: 1s, do: force, site: plan-foreseen, for: 40s}
  - {at: 1s, do: force, site: acl-forgets, for: 40s}
  - {at: 5s, do: crash, target: follower, restart: 25s}
  - {at: 10s, do: register-job, job: web}
  - {at: 15s, do: pause, target: leader, for: 500ms}
  - {at: 15100ms, do: scale-job, job: web, count: 6}
  - {at: 15100ms, do: scale-job, job: web, count: 6}
  - {at: 15100ms, do: scale-job, job: web, count: 6}
  - {at: 15100ms, do: scale-job, job: web, count: 6}
  - {at: 20s, do: drain, target: node(1), deadline: 0s, for: 5s}
  - {at: 28s, do: drain, target: node(2), deadline: 0s, for: 5s}
  - {at: 35s, do: collect-garbage}
phases: [{name: chaos, for: 45s}, {name: liveness, converge: 5m}]
