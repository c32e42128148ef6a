# The authority is restored from a snapshot that has a token which was revoked since, and lacks a
# later one. The replica keeps its tokens as they are, and reports that replication is on hold.
format: sim/1
name: a-restored-authority-takes-nothing-from-its-replicas

cluster: {servers: 1, nodes: [], knobs: {acl: true}}

regions:
  - name: east
    timeline:
      - {at: 15s, do: save-snapshot}
      - {at: 30s, do: restore-snapshot}
  - name: west
    check:
      eventually: ["region.behind && region.token(later) == 1 && region.token(revoked) == 0"]

federation:
  authority: east
  timeline:
    - {at: 10s, do: create-token, name: revoked, global: true}
    - {at: 20s, do: delete-token, name: revoked}
    - {at: 22s, do: create-token, name: later, global: true}

phases: [{name: chaos, for: 45s}]
