# A second cluster joins under the name of the authority. It gets no request, and no replica copies
# its empty state, also while the first cluster is cut off.
format: sim/1
name: two-clusters-cannot-share-a-region
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 60s}]
regions:
  - name: west
    check:
      eventually: ["region.members.foreign == 3 && region.policy(ops) && region.policy(late)"]
  - name: east
  - name: twin
    region: east
    joins_at: 15s
    check: {always: ["region.policy(late) == 0"]}
federation:
  authority: east
  timeline:
    - {at: 10s, do: put-policy, in: west, name: ops}
    - {at: 25s, do: put-policy, in: west, name: late}
    - {at: 30s, do: cut, in: east, for: 25s}
    - {at: 52s, do: read, in: west, region: east, error: No path to region}
