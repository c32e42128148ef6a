# The only server is down for so long that the node stops its batch task. When the server returns,
# it has never marked the node as lost. The allocation counts as failed and is rescheduled.
format: sim/1
name: interrupted-batch-work-is-not-done

cluster:
  servers: {count: 1}
  nodes:
    - {count: 1}

load:
  - job: {id: work, type: batch, count: 1, at: 1s, run_for: 60s, disconnect: {stop_on_client_after: 20s}}

timeline:
  - {id: away, at: 10s, do: crash, target: server(1), restart: 40s}

phases:
  - {name: chaos, for: 3m}

check:
  sometimes:
    - "mark(task.stopped) && servers.up == 0"
  eventually:
    - "count(task.completed) == 1"
    - "alloc.failed(work) == 1 && alloc.complete(work) == 1"
