# One job is stopped while it downloads, and another while it waits for a server to sign its identity.
# Neither starts a task afterwards.
format: sim/1
name: a-job-is-stopped-during-its-setup

cluster:
  servers: 1
  nodes:
    - {count: 1}

world:
  tasks: {download: 20s}

load:
  - job: {id: slow, count: 2, at: 1s, artifact: true}
  - job: {id: signed, count: 2, at: 1s, artifact: true, identity_ttl: 1m, disconnect: {stop_on_client_after: 10s}}

timeline:
  - {at: 10s, do: stop-job, job: slow}
  - {at: 18s, do: partition, target: node(1), for: 70s}
  - {at: 19s, do: stop-job, job: signed}

phases:
  - {name: chaos, for: 100s}

check:
  always:
    - "!mark(task.started)"
  eventually:
    - "count(task.setup_cancelled) == 4 within 10s of liveness"
