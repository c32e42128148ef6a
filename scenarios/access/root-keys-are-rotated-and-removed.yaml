# The leader rotates the root key by its age. After a full rotation it re-encrypts every variable,
# retires the old keys and removes them, although leaders crash.
format: sim/1
name: root-keys-are-rotated-and-removed

cluster:
  servers: 3
  knobs: {key_rotation: 40s}

load:
  - client: {kind: variable-writer, count: 2, keys: 30, rate: 4/s}

timeline:
  - {id: rotate, at: 50s, do: rotate-key, target: leader, full: true}
  - {after: rotate + 100ms, do: crash, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 3m}

check:
  eventually:
    - "count(key.added) >= 5 && mark(key.retired) && mark(key.removed) within 10s of liveness"
  sometimes:
    - "mark(variable.rekeyed)"
