# The authority hands over to west and is cut off, and south takes over by force. West follows south
# and has not heard of its own move, which wins the tie.
format: sim/1
name: two-moves-of-the-authority-agree
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 60s}, {name: liveness, converge: 2m}]
regions:
  - name: east
  - name: west
  - name: south
federation:
  authority: east
  timeline:
    - {at: 15s, do: cut, in: east, for: 30s}
    - {at: 15010ms, do: set-authority, in: east, name: west}
    - {at: 27s, do: set-authority, in: south, name: south, force: true}
