# Nodes of two memory nodes each, whose first core is the system's, and jobs that want cores to themselves: a
# database that takes them from one memory node only, together with a device that is attached there; a
# service that prefers its cores together; a batch that takes any; and others that share what is left of
# the CPU. Nodes are lost and come back, one is drained, jobs are changed while they run, and the leader dies
# in the moment in which a node does. Errands have taken every core that is left when a more important system
# job takes one on every node from whoever holds it. No core is ever held by two, and none of the system's by
# anybody; whoever has to wait gets his as soon as they are free.
format: sim/1
name: cores-have-one-holder

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 8, mem: 8GiB, memory_nodes: 2, system_cores: 1, devices: 2}
    - {count: 2, cpu: 4, mem: 8GiB, memory_nodes: 1}
    - {count: 1, cpu: 8, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: database, type: service, count: 3, at: 1s, every: 35s, cores: 3, numa: require, devices: 1,
     priority: 60}
  - job: {id: cache, type: service, count: 3, at: 2s, every: 50s, cores: 2, numa: prefer, priority: 55}
  - job: {id: sums, type: batch, count: 8, at: 4s, cores: 2, run_for: 5s, priority: 40}
  - job: {id: plain, type: service, count: 6, at: 2s, cpu: 500}
  - job: {id: errands, type: batch, count: 30, at: 46s, cores: 1, run_for: 10s, priority: 40}
  - job: {id: watch, type: system, at: 50s, cores: 1, priority: 80}

timeline:
  - {id: full, when: "alloc.running(database) == 3 && alloc.running(cache) == 3", do: lose,
     target: "holder(alloc=database[0])", restart: 20s}
  - {id: crash, after: full + 100ms, do: crash, target: leader, restart: 3s}
  - {id: drain, after: full + 30s, do: drain, target: "holder(alloc=cache[0])", deadline: 20s}
  - {id: undrain, after: full + 55s, do: undrain, target: node(1)}
  - {id: undrain-2, after: full + 55s, do: undrain, target: node(2)}
  - {id: undrain-3, after: full + 55s, do: undrain, target: node(3)}
  - {id: undrain-4, after: full + 55s, do: undrain, target: node(4)}
  - {id: undrain-5, after: full + 55s, do: undrain, target: node(5)}
  - {id: quiet, after: full + 85s, do: stop-job, job: watch}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "mark(node.lost)"
    - "job.blocked(sums) >= 1"
    - "alloc.running(watch) == 5"
    - "mark(allocation.evicted)"
    - "alloc.running(plain) == 6"
  eventually:
    - "alloc.complete(sums) >= 8"
    - "alloc.running(database) == 3 within 2m of liveness"
    - "alloc.running(cache) == 3 within 2m of liveness"
    - "alloc.running(plain) == 6 within 2m of liveness"
