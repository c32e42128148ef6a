# Each seed draws a whole scenario: the cluster, job files of every type, clients, an upgrade, and
# several rounds of faults and requests. The cluster must converge after each round.
# `sim expand` prints what a seed has drawn, and `sim shrink` reduces a failing seed.
format: sim/1
name: swarm-of-everything
budget: {sim: 2h}
swarm: {draw: everything}
