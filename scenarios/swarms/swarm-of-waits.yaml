# Each seed draws a small cluster whose hooks, templates, checks and stops take hours or never end.
# An operator runs the command of each wait that lasts, and the wait must then end.
format: sim/1
name: swarm-of-waits
budget: {sim: 2h}
swarm: {draw: waits}
