# Nodes with devices, of which some are broken, and jobs that want all of them: in pairs, one by one,
# and for a batch that takes what is left. Nodes are lost and come back, one is drained, jobs are changed
# while they run, and the leader dies in the moment in which a node does. A more important system job
# takes a device on every node of one kind from whoever holds it. No device is ever held by two, and
# none that is broken by anybody; whoever has to wait gets one as soon as it is free.
format: sim/1
name: devices-are-never-shared

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB, device: acme/gpu/one, devices: 2, sick_devices: 1}
    - {count: 2, cpu: 4, mem: 8GiB, device: other/gpu/two, devices: 2}
    - {count: 1, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: pairs, type: service, count: 3, at: 1s, every: 35s, device: acme/gpu, devices: 2,
     priority: 40}
  - job: {id: single, type: service, count: 3, at: 2s, every: 50s, device: other/gpu/two, devices: 1}
  - job: {id: sums, type: batch, count: 6, at: 4s, devices: 1, run_for: 5s}
  - job: {id: plain, type: service, count: 6, at: 2s}
  - job: {id: watch, type: system, at: 50s, device: acme/gpu/one, devices: 1, priority: 80}

timeline:
  - {id: full, when: "alloc.running(pairs) == 3 && alloc.running(single) == 3", do: lose,
     target: "holder(alloc=pairs[0])", restart: 20s}
  - {id: crash, after: full + 100ms, do: crash, target: leader, restart: 3s}
  - {id: drain, after: full + 30s, do: drain, target: "holder(alloc=single[0])", deadline: 20s}
  - {id: quiet, after: full + 75s, do: stop-job, job: watch}
  - {id: undrain, after: full + 76s, do: undrain, target: node(4)}
  - {id: undrain-too, after: full + 76s, do: undrain, target: node(5)}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "mark(node.lost)"
    - "job.blocked(single) >= 1 || job.blocked(sums) >= 1"
    - "alloc.running(watch) == 3"
    - "mark(allocation.evicted)"
    - "alloc.running(plain) == 6"
  eventually:
    - "alloc.complete(sums) >= 6"
    - "alloc.running(pairs) == 3 within 2m of liveness"
    - "alloc.running(single) == 3 within 2m of liveness"
    - "alloc.running(plain) == 6 within 2m of liveness"
