# A region has a namespace of its own when it begins to replicate. It applies nothing until an
# operator accepts the loss.
format: sim/1
name: a-replica-with-its-own-objects-waits-for-the-operator
cluster: {servers: 3, nodes: [{count: 1}]}
phases: [{name: chaos, for: 70s}]
regions:
  - name: east
  - name: west
    cluster: {servers: {count: 3, level: 3}, nodes: [{count: 1}]}
    timeline:
      - {at: 10s, do: upgrade, target: servers, level: 4, gap: 3s, restart: 1s}
      - {at: 25s, do: finalize, target: leader}
    check:
      always: ["pool.exists(gpu) -> pool.exists(late) within 2s"]
      sometimes: ["cluster.level == 4 && namespace.exists(mine)"]
      eventually: ["pool.exists(gpu) && namespace.exists(mine) == 0"]
federation:
  authority: east
  timeline:
    - {at: 5s, do: put-namespace, in: west, name: mine}
    - {at: 7s, do: put-pool, in: east, name: gpu}
    - {at: 50s, do: put-pool, in: east, name: late}
    - {at: 55s, do: set-authority, in: west, name: east, force: true}
