# A request for a hold waits in a paused server, and its retry is refused at the cluster's first
# level. The request takes effect later, so the operator must still release the cluster.
format: sim/1
name: a-hold-arrives-after-its-retry-was-refused
seed: 596353859
budget: {sim: 3h}
cluster:
  servers: {}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 4, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {election_timeout: 3s}
load:
  - job:
      at: 3s
      may_wait: true
      vault: {token_ttl: 53s, token_max_ttl: 62s, lease_ttl: 18s}
      hcl: |
        job "system-1" {
          namespace = "team"
          group "main" {
            task "app" {
              driver = "exec"
              vault {}
            }
          }
        }
timeline:
  - {round: 1, at: 3s, do: pause, target: server(2), for: 49s, optional: true}
  - {round: 1, at: 5s, do: hold-cluster, for: 33s, optional: true}
phases:
  - {name: chaos, for: 76s}
  - {name: liveness, converge: 15m, core: random-quorum, others: cut-off}
check:
  sometimes: ["mark(cluster.held.refused) && mark(cluster.released)"]
