# All servers are lost and restored while the network is faulty and agents crash. One job crashes
# every agent that sets it up. No task of the service restarts, and no node deletes files that the
# cluster does not own.
format: sim/1
name: swarm-of-disasters

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 1m}  # keeps nodes from being marked lost, which would replace their tasks

swarm:
  families: [loss, dup, delay, reorder, agent-crash, small-snapshots, slow-disk]
  share: 50%
  stability: {min: 100ms, max: 4s}

load:
  - job: {id: web, type: service, count: 4, at: 1s}
  - job: {id: late, type: service, count: 2, at: 40s}
  - job: {id: bad, type: service, count: 1, at: 45s, reschedules: false}

timeline:
  - {id: save, when: "alloc.running(web) == 4 && nodes.ready == 3", do: save-snapshot}
  - {id: poison, at: 10s, do: poison-job, job: bad}
  - {id: loss, when: "mark(cluster.saved) && count(node.agent.crashed) >= 2", do: replace-servers}
  - {id: restore, after: loss + 30s, do: restore-snapshot}
  - {id: late, after: restore + 30s, do: register-job, job: late}
  - {id: bad, after: restore + 30s, do: stop-job, job: bad}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 8m}

check:
  always:
    - "mark(step.save) -> tasks.running(web) == 4"
  sometimes:
    - "mark(cluster.restored)"
  eventually:
    - "alloc.running(web) == 4 && alloc.running(late) == 2"
