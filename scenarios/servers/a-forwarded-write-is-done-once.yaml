# The response to a forwarded write is lost. The caller learns that the outcome is unknown, and no
# other server gets the write.
format: sim/1
name: a-forwarded-write-is-done-once
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 20s}]
regions:
  - name: east
    check:
      eventually: ["region.token(ci) == 1"]
  - name: west
federation:
  authority: east
  timeline:
    - {at: 10s, do: cut, in: east, one_way: true, for: 1s}
    - {at: 10s, do: create-token, in: west, name: ci, global: true, error: is not known}
