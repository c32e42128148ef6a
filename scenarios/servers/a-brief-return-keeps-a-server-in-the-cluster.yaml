# A server is dead for 52 s, runs for a moment, and dies again. Autopilot counts its minute from the
# second death, and so does the model.
format: sim/1
name: a-brief-return-keeps-a-server-in-the-cluster

cluster: {servers: 3, nodes: []}

timeline:
  - {at: 5s, do: crash, target: server(1), restart: 1s}
  - {at: 20s, do: crash, target: server(1), restart: 52150ms}
  - {at: 72700ms, do: crash, target: server(1), restart: 100s}

phases: [{name: chaos, for: 180s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["time > 120s && server.member(1) && servers.up == 2"]
