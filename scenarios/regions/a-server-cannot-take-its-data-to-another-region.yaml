# A server that starts with another region on its old data would overwrite that region (Nomad issue
# 14429). Its start is refused.
format: sim/1
name: a-server-cannot-take-its-data-to-another-region
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 15s}]
regions:
  - name: east
  - name: west
federation:
  authority: east
  timeline:
    - {at: 10s, do: start-in-region, in: west, name: east, error: 'belongs to region "west"'}
    - {at: 11s, do: start-in-region, in: west, name: west}
