# A new version never becomes healthy: its first allocation fails and is placed anew, again and again, until
# the time for progress has passed and the deployment fails. The others of the old version stay. The next
# version is sound, and takes over.
format: sim/1
name: a-rollout-without-progress-fails

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s, restart_attempts: 0,
          update: {max_parallel: 1, healthy_deadline: 5s, progress_deadline: 15s}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web, broken: true}
  - {id: crash, at: 20s, do: crash, target: leader, restart: 3s}
  - {id: repair, at: 50s, do: register-job, job: web}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.version(web) == 0 || alloc.running(web) >= 2"
  sometimes:
    - "job.version(web) == 1 && deployment.running(web) == 1 && deployment.unhealthy(web) >= 2"
    - "job.version(web) == 1 && deployment.failed(web) == 1"
  eventually:
    - "deployment.failed(web) == 1"
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 3"
    - "alloc.outdated(web) == 0"
