# A plan uses each region's count, and a revert and a global stop reach all regions (Nomad issues
# 8190 and 8198). During a cut, each command names the region that it misses.
format: sim/1
name: plan-revert-and-stop-cover-all-regions
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 65s}]
regions:
  - name: east
    check:
      sometimes: ["count(region.placement.planned) == 5"]
      eventually: ["job.exists(web) == 0 && tasks.running(web) == 0"]
  - name: west
    check:
      eventually: ["job.exists(web) == 0 && tasks.running(web) == 0"]
  - name: south
    check:
      sometimes: ["job.version(web) == 2 && job.revision(web) == 1 && alloc.current(web) == 3"]
      eventually: ["job.exists(web) == 0 && tasks.running(web) == 0"]
federation:
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 0}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 8s, do: plan-job, job: web, region: west}
    - {at: 8s, do: plan-job, job: web, region: south}
    - {at: 10s, do: run-job, job: web}
    - {at: 20s, do: run-job, job: web, revision: 2}
    - {at: 30s, do: revert-job, in: west, job: web, version: 0}
    - {at: 40s, do: cut, in: south, for: 15s}
    - {at: 50s, do: plan-job, job: web, region: south, error: 'No path to region "south"'}
    - {at: 50s, do: revert-job, job: web, version: 1, error: 'No path to region "south"'}
    - {at: 51s, do: stop-job, job: web, global: true, purge: true, error: 'still run in "south"'}
    - {at: 62s, do: stop-job, job: web, global: true, purge: true}
