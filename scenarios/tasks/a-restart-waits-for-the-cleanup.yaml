# Destroying a task takes longer than its restart delay. The next attempt must wait, because the
# cleanup would kill its processes. The replacement of an allocation waits for its predecessor's network.
format: sim/1
name: a-restart-waits-for-the-cleanup

cluster:
  servers: 1
  nodes:
    - {count: 1, bridge: true}

world:
  tasks: {destroy: uniform(2s..4s)}

load:
  - job: {id: web, count: 3, at: 1s, network: bridge}

timeline:
  - {at: 10s, do: restart-tasks, target: node(1)}
  - {at: 20s, do: register-job, job: web}

check:
  always:
    - "mark(node.asked) -> count(task.started) >= 6 within 8s"
  eventually:
    - "alloc.current(web) == 3 within 30s of liveness"
  sometimes:
    - "mark(task.network.ended)"
