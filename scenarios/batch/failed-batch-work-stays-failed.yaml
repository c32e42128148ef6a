# A machine reboots with a full disk. Its batch task fails, and only the servers can persist the
# failure. After its next restart, the agent's own disk still shows the allocation as running. The
# allocation stays failed and is rescheduled.
format: sim/1
name: failed-batch-work-stays-failed

cluster:
  servers: {count: 1}
  nodes:
    - {count: 1}

load:
  - job: {id: work, type: batch, count: 1, at: 1s, run_for: 50s, restart_attempts: 2}

timeline:
  - {id: full, at: 10s, do: fill-disk, target: node(1), for: 5s}
  - {id: boot, at: 11s, do: crash, target: node(1), restart: 1s}
  - {id: again, at: 16s, do: kill, target: node(1)}

phases:
  - {name: chaos, for: 2m}

check:
  sometimes:
    - "alloc.failed(work) == 1 && !mark(step.again)"
  eventually:
    - "count(task.completed) == 1"
    - "alloc.failed(work) == 1 && alloc.complete(work) == 1"
