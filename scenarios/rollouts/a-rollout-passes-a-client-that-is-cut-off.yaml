# The node with a deployment's first new allocation is disconnected before the allocation becomes
# healthy, and stays disconnected beyond the progress deadline. A replacement becomes healthy
# instead, and the deployment succeeds.
format: sim/1
name: a-rollout-passes-a-client-that-is-cut-off

cluster:
  servers: {count: 3}
  nodes:
    - {count: 5, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: shop, type: service, count: 3, at: 3s, distinct_hosts: true, disconnect: {lost_after: 30m},
          update: {max_parallel: 1, min_healthy_time: 20s, progress_deadline: 2m}}

timeline:
  - {id: change, at: 60s, do: register-job, job: shop}
  - {id: cut, when: "alloc.current(shop) == 1 && job.version(shop) == 1", do: partition,
     target: "holder(alloc=shop[0])", for: 8m}

phases:
  - {name: chaos, for: 10m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "deployment.failed(shop) == 0"
  sometimes:
    - "alloc.unknown(shop) == 1 && deployment.successful(shop) == 2"
  eventually:
    - "alloc.current(shop) == 3 && alloc.outdated(shop) == 0"
