# A restore makes the authority a replica again, so south's replication is on hold. A forced move of
# the authority ends that hold.
format: sim/1
name: a-forced-move-ends-an-undone-appointment

cluster: {servers: 1, nodes: []}

regions:
  - name: east
    timeline:
      - {at: 30s, do: save-snapshot}
      - {at: 60s, do: restore-snapshot}
  - name: west
  - name: south
    check:
      sometimes: ["time > 100s && region.follows(east) && region.behind"]
      eventually: ["region.follows(west) && !region.behind"]

federation:
  authority: east
  timeline:
    - {at: 20s, do: set-authority, in: east, name: west}
    - {at: 35s, do: cut, in: west, for: 35s}
    - {at: 45s, do: set-authority, in: east, name: east, force: true}
    - {at: 105s, do: set-authority, in: south, name: west, force: true}

phases: [{name: chaos, for: 110s}]
