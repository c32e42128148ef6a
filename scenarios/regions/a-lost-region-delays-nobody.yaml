# One region is cut off (Nomad issues 1515 and 3600). Requests between the others take one round
# trip as before. A request for the lost region fails within seven seconds, and later at once.
format: sim/1
name: a-lost-region-delays-nobody
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      sometimes: ["region.members.failed == 3"]
      eventually: ["region.members.alive == 6"]
  - name: west
  - name: south
federation:
  authority: east
  timeline:
    - {at: 10s, do: read, in: west, region: east, within: 200ms}
    - {at: 14s, do: watch, in: west, region: south, error: No path to region, within: 9s}
    - {at: 15s, do: cut, in: south, for: 30s}
    - {at: 16s, do: read, in: west, region: south, error: No path to region, within: 7s}
    - {at: 16s, do: read, in: west, region: east, within: 200ms}
    - {at: 17s, do: put-policy, in: west, name: ops, within: 400ms}
    - {at: 23s, do: read, in: west, region: south, error: none of its servers answers, within: 1ms}
    - {at: 24s, do: read, in: west, region: north, error: no such region, within: 1ms}
    - {at: 50s, do: read, in: west, region: south, within: 200ms}
