# The servers get a key file one after the other, over several rotation periods. No key is wrapped by the
# file until the last server has it. Then every key is.
format: sim/1
name: a-key-file-is-added-server-by-server

cluster:
  servers: 3
  knobs: {key_rotation: 30s}

load:
  - client: {kind: variable-writer, count: 2, keys: 10, rate: 2/s}

timeline:
  - {id: files, at: 10s, do: add-key-file, target: servers, gap: 40s}

phases:
  - {name: chaos, for: 2m}

check:
  always:
    - "!mark(key.wrapped) || mark(step.files)"
  sometimes:
    - "mark(key.wrapped)"
