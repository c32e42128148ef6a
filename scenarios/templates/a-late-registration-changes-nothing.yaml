# Nodes re-register with a full disk, and some of these requests queue up in a paused server. By the
# time that server resumes, the disks have space again and the nodes have reported it. The stale
# requests have no effect: every node accepts work.
format: sim/1
name: a-late-registration-changes-nothing

cluster:
  servers: {count: 3}
  nodes:
    - {count: 9}
  knobs: {heartbeat_ttl: 60s}

load:
  - job: {id: web, type: service, count: 9, distinct_hosts: true, at: 70s}

timeline:
  - {id: full, at: 10s, do: fill-disk, target: nodes, for: 15s}
  - {id: pause, at: 19s, do: pause, target: follower, for: 40s}

phases:
  - {name: chaos, for: 80s}

check:
  sometimes:
    - "mark(step.full) && mark(step.pause)"
  eventually:
    - "alloc.running(web) == 9"
