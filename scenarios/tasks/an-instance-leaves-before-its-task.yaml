# With a shutdown delay, every service instance that receives traffic has a running task, even
# during a job update, a drain or a scale-down. Restarting an agent does not affect its instances.
format: sim/1
name: an-instance-leaves-before-its-task

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 6, at: 3s, service: {check: 1s, ready_after: 2s, shutdown_delay: 1s},
          update: {max_parallel: 2}}

timeline:
  - {id: agents, at: 15s, do: kill, target: nodes, restart: 1s}
  - {id: change, at: 25s, do: register-job, job: web}
  - {id: drain, at: 50s, do: drain, target: "holder(alloc=web[0])"}
  - {id: fewer, at: 2m, do: scale-job, job: web, count: 2}

phases:
  - {name: chaos, for: 130s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "service.stale(web) == 0"
    - "mark(step.agents) && !mark(step.change) -> service.passing(web) == 6"
    - "mark(step.change) && !mark(step.fewer) -> service.passing(web) >= 4"
  eventually:
    - "service.instances(web) == 2"
