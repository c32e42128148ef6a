# A deployment is paused and all nodes are full when one node dies, so its allocations cannot be
# replaced. When the node returns, the job has three allocations again, although the deployment is
# still paused.
format: sim/1
name: what-is-lost-during-a-pause-gets-the-next-room

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 1, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: shop, type: service, count: 3, at: 3s, cpu: 800,
          update: {max_parallel: 1, min_healthy_time: 2s, progress_deadline: 20m}}

timeline:
  - {id: change, at: 20s, do: register-job, job: shop}
  - {id: rest, when: "job.version(shop) == 1 && alloc.current(shop) >= 1", do: pause-deployment, job: shop}
  - {id: dead, at: 40s, do: lose, target: node(2), restart: 30s}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.dead) && alloc.running(shop) < 3 -> alloc.running(shop) == 3 within 60s"
  sometimes:
    - "deployment.paused(shop) == 1 && alloc.lost(shop) == 1 && alloc.running(shop) == 2"
  eventually:
    - "deployment.paused(shop) == 1 && alloc.running(shop) == 3"
