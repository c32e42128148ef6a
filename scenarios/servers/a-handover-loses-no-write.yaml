# The authority hands over to a region that has just been cut off, and so lacks its last write. That
# region takes over only after it has the write.
format: sim/1
name: a-handover-loses-no-write
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 35s}]
regions:
  - name: east
  - name: west
    check:
      always: ["region.follows(west) -> region.token(last)"]
      eventually: ["region.follows(west) && region.token(after)"]
  - name: south
federation:
  authority: east
  timeline:
    - {at: 10s, do: cut, in: west, for: 10s}
    - {at: 11s, do: create-token, in: east, name: last, global: true}
    - {at: 12s, do: set-authority, in: south, name: west}
    - {at: 30s, do: create-token, in: east, name: after, global: true}
