# A variable changes for the last time while the node's disk is full. The template is written when there
# is room again, although nothing changes then.
format: sim/1
name: a-template-is-written-once-the-disk-has-room

cluster:
  servers: 1
  nodes:
    - {count: 1}

load:
  - job: {id: web, at: 1s, template: noop}
  - client: {kind: variable-writer, keys: 3, rate: 2/s}

timeline:
  - {at: 50s, do: fill-disk, target: node(1), for: 15s}

check:
  sometimes:
    - "mark(template.write_failed)"
