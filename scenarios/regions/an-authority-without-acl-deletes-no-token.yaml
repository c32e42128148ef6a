# The authority restarts without access control. Its responses then hold only namespaces and node
# pools, and the replica keeps its ACL objects.
format: sim/1
name: an-authority-without-acl-deletes-no-token
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 45s}]
regions:
  - name: east
    timeline: [{at: 15s, do: upgrade, target: servers, acl: false, gap: 3s, restart: 1s}]
  - name: west
    check:
      eventually: ["region.token(ci) && namespace.exists(late) && region.behind"]
federation:
  authority: east
  timeline:
    - {at: 10s, do: create-token, in: west, name: ci, global: true}
    - {at: 40s, do: put-namespace, in: east, name: late}
