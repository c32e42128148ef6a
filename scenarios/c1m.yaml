# A million allocations: a thousand jobs of a thousand each on five thousand nodes under three servers,
# all placed, pulled, started and reported running, with every judge on. It takes several
# minutes and over 10 GiB on two cores: run it by itself, with the release build.
format: sim/1
name: c1m
large: true
budget: {sim: 60m, events: 1000000000, wall: 30m}

cluster:
  servers: {count: 3}
  # Servers of such a cluster would save a gigabyte of state every few seconds while it fills.
  knobs: {trailing_entries: 256, snapshot_entries: 10000000, snapshot_bytes: 1073741824}
  nodes:
    - {count: 2500, cpu: 32, mem: 125GiB, class: class-0}
    - {count: 2500, cpu: 32, mem: 125GiB, class: class-1}

world:
  step: 1ms  # which lets a run use all cores

load:
  - job: {id: c, type: service, count: 1000, copies: 1000, at: 10s, cpu: 100, mem: 128MiB, disk: 10MiB,
     update: {max_parallel: 0}}

phases:
  - {name: chaos, for: 15s}
  - {name: liveness, converge: 40m}

check:
  sometimes:
    - "count(task.started) == 1000000"
