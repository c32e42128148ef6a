# Two regions have namespaces of their own when they become replicas. One has no replication token,
# and one has a wrong one (Nomad issue 17536). Both keep what they have, and say that they are
# behind.
format: sim/1
name: a-refused-replica-deletes-nothing
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 45s}]
regions:
  - name: east
  - name: west
    replication_token: none
    cluster: {servers: {count: 3, level: 3}, knobs: {acl: true}}
    timeline:
      - {at: 5s, do: create-namespace, name: mine}
      - {at: 10s, do: upgrade, target: servers, level: 4, gap: 3s, restart: 1s}
      - {at: 25s, do: finalize, target: leader}
    check:
      eventually: ["namespace.exists(mine) && region.behind && region.lag > 10"]
  - name: south
    replication_token: wrong
    cluster: {servers: {count: 3, level: 3}, knobs: {acl: true}}
    timeline:
      - {at: 5s, do: create-namespace, name: mine}
      - {at: 10s, do: upgrade, target: servers, level: 4, gap: 3s, restart: 1s}
      - {at: 25s, do: finalize, target: leader}
    check:
      eventually: ["namespace.exists(mine) && region.behind && region.policy(ops) == 0"]
federation:
  authority: east
  timeline:
    - {at: 10s, do: put-policy, in: east, name: ops}
