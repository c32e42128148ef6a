# A namespace with a job in a replica cannot be deleted. If the authority cannot ask that replica,
# the replica keeps the namespace until the job has stopped.
format: sim/1
name: a-namespace-in-use-stays-in-its-region
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
  - name: west
    load: [{job: {id: api, namespace: shop, at: 12s}}]
    timeline: [{at: 55s, do: stop-job, job: api}]
    check:
      always: ["alloc.running(api) -> namespace.exists(shop)"]
      eventually: ["namespace.exists(shop) == 0"]
federation:
  authority: east
  timeline:
    - {at: 10s, do: put-namespace, in: west, name: shop}
    - {at: 20s, do: delete-namespace, in: east, name: shop, error: 'in region "west"'}
    - {at: 25s, do: cut, in: west, for: 15s}
    - {at: 35s, do: delete-namespace, in: east, name: shop}
