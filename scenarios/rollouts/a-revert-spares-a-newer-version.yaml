# A deployment fails after a user has registered the next version, and before the scheduler has
# cancelled it. Its auto_revert must not overwrite that version.
format: sim/1
name: a-revert-spares-a-newer-version
cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}
load:
  - job: {id: web, count: 2, at: 5s, update: {auto_revert: true}}
timeline:
  - {at: 30s, do: register-job, job: web, broken: true}
  - {at: 40s, do: register-job, job: web}
  - {at: 41s, do: fail-deployment, job: web}
check:
  always: ["job.version(web) <= 2"]
  sometimes: ["deployment.failed(web) == 1 && job.version(web) == 2"]
