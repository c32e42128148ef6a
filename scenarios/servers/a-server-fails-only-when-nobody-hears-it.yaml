# The first server of east loses its links to west, but the others still hear west. A server of west
# then dies, and a force-leave in south spreads to all regions and to its Raft group.
format: sim/1
name: a-server-fails-only-when-nobody-hears-it
cluster: {servers: 3}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      always: ["region.members.failed <= 1"]
      sometimes: ["region.members.failed == 1", "region.members.left == 1"]
  - name: west
    timeline: [{at: 20s, do: crash, target: server(3), restart: 38s}]
    check: {sometimes: ["leader && servers.up == 2 && server.member(3) == 0"]}
  - name: south
federation:
  timeline:
    - {at: 10s, do: cut, in: east, server: 1, to: west, for: 45s}
    - {at: 45s, do: force-leave, in: south, name: server-3.west}
