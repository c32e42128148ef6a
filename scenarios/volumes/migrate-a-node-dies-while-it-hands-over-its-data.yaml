# A drained node dies while its data is being migrated. Once the servers have marked the node as
# down, the replacements start on other nodes without the data.
format: sim/1
name: migrate-a-node-dies-while-it-hands-over-its-data

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

world:
  tasks: {fetch: 2m}

load:
  - job: {id: store, type: service, at: 5s, migrate: true}

timeline:
  - {id: only-one, at: 2s, do: make-ineligible, target: [node(2), node(3)]}
  - {id: all, when: "alloc.running(store) == 1", do: make-eligible, target: [node(2), node(3)]}
  - {id: drain, after: all + 5s, do: drain, target: node(1), deadline: 10m}
  - {id: death, after: drain + 30s, do: lose, target: node(1)}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 3m}

check:
  always:
    - "count(data.fetched) == 0"
    - "!mark(step.death) -> count(data.left_behind) == 0"
  sometimes:
    - "count(data.broken_off) >= 1"
    - "count(data.left_behind) == 1"
  eventually:
    - "alloc.running(store) == 1"
