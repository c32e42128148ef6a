# East takes the authority back by force, which only south hears of. A restore then makes east a
# replica of west again. South says that it is on hold.
format: sim/1
name: a-restore-undoes-an-appointment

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

federation:
  authority: east
  timeline:
    - {at: 20s, do: set-authority, in: east, name: west}
    - {at: 35s, do: cut, in: west, for: 35s}
    - {at: 45s, do: set-authority, in: east, name: east, force: true}

phases: [{name: chaos, for: 110s}]
