# Two million allocations: two thousand jobs of a thousand each on 6,100 nodes under three servers, all
# placed, pulled, started and reported running, with every judge on. The jobs come one after the other,
# so that what is under way does not take more memory than what runs. It needs about twice the
# time and memory of c1m (an estimate): run it by itself, with the release build.
format: sim/1
name: c2m
large: true
budget: {sim: 60m, events: 1000000000, wall: 60m}

cluster:
  servers: {count: 3}
  knobs: {trailing_entries: 256, snapshot_entries: 10000000, snapshot_bytes: 1073741824}
  nodes:
    - {count: 3050, cpu: 64, mem: 250GiB, class: class-0}
    - {count: 3050, cpu: 64, mem: 250GiB, class: class-1}

world:
  step: 1ms  # which lets a run use all cores

load:
  - job: {id: c, type: service, count: 1000, copies: 2000, apart: 15ms, at: 10s, cpu: 100, mem: 128MiB, disk: 10MiB,
     update: {max_parallel: 0}}

phases:
  - {name: chaos, for: 45s}
  - {name: liveness, converge: 40m}

check:
  sometimes:
    - "count(task.started) == 2000000"
