# A new version of a system job goes to a share of the nodes first. An operator who promotes too early is
# refused. A node that comes back in the meantime, having lost everything, gets the version before: the
# new one is on trial. The leader falls; after the promotion the others follow, two at a time, each pair
# when the last one is healthy. A node is drained while they do, which holds nobody up (what it took
# with it never says that it is healthy).
format: sim/1
name: a-system-job-is-tried-on-some-nodes-first

cluster:
  servers: {count: 3}
  nodes:
    - {count: 6, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: agent, type: system, at: 4s, update: {max_parallel: 2, canary: 30, min_healthy_time: 3s}}

timeline:
  - {id: change, when: "deployment.successful(agent) == 1", do: register-job, job: agent}
  - {id: early, after: change + 1s, do: promote, job: agent}
  - {id: crash, after: change + 6s, do: crash, target: leader, restart: 3s}
  - {id: gone, after: change + 10s, do: lose, target: node(6), restart: 8s}
  - {id: promote, after: change + 40s, do: promote, job: agent}
  - {id: drain, after: promote + 3s, do: drain, target: node(3), deadline: 5s}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.unpromoted(agent) == 0 || alloc.current(agent) <= 2"
    - "deployment.unsettled(agent) <= 3 || job.version(agent) == 0"
  sometimes:
    - "deployment.unpromoted(agent) == 1 && alloc.current(agent) == 2 && deployment.healthy(agent) == 2"
    - "deployment.unpromoted(agent) == 1 && mark(node.lost) && alloc.outdated(agent) == 4"
    - "mark(deployment.promoted.refused)"
    - "mark(deployment.promoted)"
    - "mark(server.restarted)"
  eventually:
    - "deployment.successful(agent) == 2"
    - "alloc.current(agent) == 5"
    - "alloc.outdated(agent) == 0"
    - "node.drained(3) == 1"
