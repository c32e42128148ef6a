# Pre-vote is off, and one server is down. The other follower is cut off, misses entries and campaigns.
# After its return it cannot win, and its retries must leave the former leader time to campaign.
format: sim/1
name: a-stale-candidate-blocks-no-election

cluster:
  nodes: [{count: 1}]
  knobs: {plain_elections: true}

load:
  - job: {id: web, at: 12s}

timeline:
  - {at: 10s, do: crash, target: follower(1), restart: 200s}
  - {at: 11s, do: partition, target: leader, for: 10s}

phases: [{name: chaos, for: 100s}]

check:
  eventually: ["alloc.running(web) == 1 within 1s of liveness"]
