# ACLs are enabled while servers lag, crash and change their leader. A token works on every server
# from its creation, and on no server after its revocation. A lock has at most one holder. Nodes
# keep authenticating with their own secrets.
format: sim/1
name: swarm-of-tokens

cluster:
  servers: 3
  nodes: [{count: 3}]
  knobs: {acl: true, election_timeout: 400ms, heartbeat_ttl: 4s, request_timeout: 5s}

world:
  net:
    default: {delay: exp(min=0.2ms; mean=5ms)}

swarm:
  families: [loss, dup, delay, reorder, partition, pause, crash, agent-crash, small-snapshots, slow-disk]
  share: 50%
  stability: {min: 100ms, max: 8s}

load:
  - job: {id: web, count: 3, at: 1s, every: 20s}
  - client: {kind: token-holder, count: 3, rate: 12/s}
  - client: {kind: lock-holder, count: 3, rate: 4/s}

phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 4m}

check:
  sometimes:
    - "mark(token.accepted)"
    - "mark(token.refused)"
    - "mark(lock.acquired)"
