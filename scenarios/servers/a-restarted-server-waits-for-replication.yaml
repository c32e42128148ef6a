# A server that has just started knows no state yet. It still holds the response to a global write,
# which has not reached its region.
format: sim/1
name: a-restarted-server-waits-for-replication
cluster: {servers: 3}
phases: [{name: chaos, for: 40s}]
regions:
  - name: east
  - name: west
    timeline:
      - {at: 20s, do: crash, target: [server(2), server(3)], restart: 10s}
      - {at: 20s, do: crash, target: server(1), restart: 1s, persist: none}
    check: {sometimes: ["mark(region.request.forwarded)"]}
federation:
  authority: east
  timeline:
    - {at: 25s, in: west, server: 1, do: put-namespace, name: team}
