# A service keeps data on its nodes, and two of the nodes are drained one after the other. The
# replacements start on other nodes with the migrated data, even if the agent that fetches the data
# is killed and has to start over.
format: sim/1
name: migrate-a-drained-node-hands-over-its-data

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

world:
  tasks: {fetch: "uniform(20s..40s)"}

load:
  - job: {id: store, type: service, count: 3, at: 1s, distinct_hosts: true, migrate: true}

timeline:
  - {id: first, when: "alloc.running(store) == 3", do: drain, target: "holder(alloc=store[0])", deadline: 10m}
  - {id: again, after: first + 12s, do: kill, target: [node(1), node(2), node(3), node(4)], restart: 2s}
  - {id: back, after: first + 2m, do: undrain, target: [node(1), node(2), node(3), node(4)]}
  - {id: second, after: back + 5s, do: drain, target: "holder(alloc=store[1])", deadline: 10m}

phases:
  - {name: chaos, for: 5m}
  - {name: liveness, converge: 3m}

check:
  always:
    - "count(data.left_behind) == 0"
  sometimes:
    - "count(data.fetched) == 2"
  eventually:
    - "alloc.running(store) == 3"
