# A start waits for the memory of twenty stopping allocations. Each of its events has the same text,
# but names another holder, so it is no repetition.
format: sim/1
name: a-wait-for-memory-names-each-holder-in-turn

cluster: {servers: 1, nodes: [{count: 1, mem: 4GiB}]}
world: {tasks: {stop: uniform(0s..4s)}}

load:
  - job: {id: small, count: 20, mem: 192MiB, at: 2s}
  - job: {id: large, count: 1, mem: 3900MiB, at: 10s}

timeline:
  - {at: 20s, do: stop-job, job: small}

check:
  eventually: ["alloc.running(large) == 1"]
