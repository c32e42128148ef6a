# A job is stopped while a replacement fetches the data of a drained allocation. The transfer ends, and
# the replacement never starts.
format: sim/1
name: migrate-a-stopped-job-abandons-its-data

cluster:
  servers: 1
  nodes:
    - {count: 2}

world:
  tasks: {fetch: 30s}

load:
  - job: {id: store, at: 1s, migrate: true}

timeline:
  - {id: move, when: "alloc.running(store) == 1", do: drain, target: "holder(alloc=store[0])", deadline: 0}
  - {after: move + 15s, do: stop-job, job: store}

check:
  always:
    - "!mark(data.fetched) && count(task.started) <= 1"
