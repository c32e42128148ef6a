# A region at feature level 3 forwards requests, and says what needs the upgrade. After the upgrade
# it replicates, and then writes nothing more: built-in pools are never copied (Nomad issue 28526).
format: sim/1
name: regions-of-different-levels-agree
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 40s}]
regions:
  - name: east
  - name: west
    cluster: {servers: {count: 3, level: 3}, nodes: [{count: 1, pool: edge}]}
    timeline:
      - {at: 5s, do: create-namespace, name: mine}
      - {at: 10s, do: upgrade, target: servers, level: 4, gap: 3s, restart: 1s}
      - {at: 25s, do: finalize, target: leader}
    check:
      sometimes: ["cluster.level == 3 && region.behind"]
      eventually: ["pool.exists(gpu) && pool.exists(edge) && namespace.exists(mine) == 0"]
  - name: south
federation:
  authority: east
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 1}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 7s, do: put-pool, in: south, name: gpu}
    - {at: 8s, do: read, in: west, region: east}
    - {at: 8s, do: read, in: east, region: west}
    - {at: 8s, do: run-job, in: east, job: web, error: operator upgrade finalize}
