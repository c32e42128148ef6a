# The authority moves to west while south is cut off from it, and west is then restored from a
# snapshot with a revoked token. South has never followed west, and still does not take it back.
format: sim/1
name: a-replica-that-missed-a-move-notices-a-restore

cluster: {servers: 1, nodes: [], knobs: {acl: true}}

regions:
  - name: east
  - name: west
    timeline:
      - {at: 30s, do: save-snapshot}
      - {at: 45s, do: restore-snapshot}
  - name: south
    check:
      eventually: ["region.follows(west) && region.behind && region.token(revoked) == 0"]

federation:
  authority: east
  timeline:
    - {at: 10s, do: create-token, name: revoked, global: true}
    - {at: 20s, do: cut, in: south, for: 15s}
    - {at: 20s, do: cut, in: south, to: west, for: 40s}
    - {at: 22s, do: set-authority, in: east, name: west}
    - {at: 33s, do: delete-token, in: west, name: revoked}

phases: [{name: chaos, for: 90s}]
