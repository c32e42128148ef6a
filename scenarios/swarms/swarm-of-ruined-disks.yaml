# Any number of disks is damaged. The cluster may stop for good, but it must not give a wrong answer.
format: sim/1
name: swarm-of-ruined-disks

cluster:
  servers: {count: 3}
  knobs: {election_timeout: 1s, tick: 250ms, heartbeat_ttl: 5s}

swarm:
  families: [torn, rot, misdirect, lost-write, small-snapshots, crash]
  share: 35%
  faults: unlimited
  stability: {min: 200ms, max: 8s}

load:
  - client: {kind: cas-register, count: 2, keys: 1, rate: 3/s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "count(disk.refused) > 1"
