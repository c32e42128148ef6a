# Every node pulls a large image, and agents restart during the pull. Each task starts once, and no
# node pulls the image again.
format: sim/1
name: an-image-is-pulled-once-whatever-happens-to-the-agent

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

world:
  tasks: {pull: "uniform(20s..40s)"}

load:
  - job: {id: web, type: service, count: 8, at: 3s, update: {max_parallel: 0}}

timeline:
  - {id: first, at: 10s, do: restart, target: node(1), restart: 2s}
  - {id: others, at: 20s, do: restart, target: [node(2), node(3)], restart: 5s}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "alloc.failed(web) == 0"
    - "count(task.pulled) <= 4"
    - "count(task.started) <= 8"
  sometimes:
    - "count(task.pulled) == 4"
  eventually:
    - "alloc.running(web) == 8"
