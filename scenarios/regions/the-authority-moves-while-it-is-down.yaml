# The authority is cut off (Nomad issue 24477). Existing tokens work, and no global one can be made
# until an operator moves the authority by force. The old authority follows when it returns.
format: sim/1
name: the-authority-moves-while-it-is-down
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      eventually: ["region.follows(west) && region.token(new) && region.token(old) == 0"]
  - name: west
  - name: south
    check:
      eventually: ["region.follows(west) && region.token(local)"]
federation:
  authority: east
  timeline:
    - {at: 10s, do: create-token, in: south, name: old, global: true}
    - {at: 15s, do: cut, in: east, for: 30s}
    - {at: 25s, do: create-token, in: south, name: local}
    - {at: 25s, do: create-token, in: south, name: refused, global: true, error: No path to region}
    - {at: 26s, do: set-authority, in: south, name: west, error: No path to region}
    - {at: 27s, do: set-authority, in: south, name: west, force: true}
    - {at: 32s, do: create-token, in: south, name: new, global: true}
    - {at: 33s, do: delete-token, in: south, name: old}
