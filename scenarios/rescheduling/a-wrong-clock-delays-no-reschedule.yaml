# A task fails while its node's clock is a day ahead. The replacement comes after the normal delay.
format: sim/1
name: a-wrong-clock-delays-no-reschedule

cluster: {nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s, restart_attempts: 0}

timeline:
  - {at: 10s, do: jump-clock, target: node(1), by: 24h, for: 10s}
  - {at: 12s, do: exit-tasks, target: node(1)}

check:
  eventually: ["alloc.failed(web) == 1 && alloc.running(web) == 1"]
