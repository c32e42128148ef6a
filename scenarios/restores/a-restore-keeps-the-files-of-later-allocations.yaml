# A snapshot is restored into the running cluster, and later into new servers. Each restore stops a
# job that the snapshot does not contain, and the check "ownership" verifies that the job's files
# are kept.
format: sim/1
name: a-restore-keeps-the-files-of-later-allocations

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 3s}
  - job: {id: late, type: service, count: 3, at: 40s}

timeline:
  - {id: save, at: 30s, do: save-snapshot}
  - {id: back, at: 60s, do: restore-snapshot}
  - {id: again, at: 90s, do: register-job, job: late}
  - {id: loss, at: 2m, do: replace-servers}
  - {id: restore, at: 150s, do: restore-snapshot}
  - {id: agents, at: 3m, do: restart, target: nodes, restart: 1s}
  - {id: last, at: 210s, do: register-job, job: late}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.save) -> tasks.running(web) == 3"
  sometimes:
    - "count(cluster.restored) == 1 && tasks.running(late) == 0"
    - "count(cluster.restored) == 2 && tasks.running(late) == 0"
  eventually:
    - "alloc.running(late) == 3 && count(task.started) == 12"
