# A node becomes ineligible while the plan of an update is computed, so its placements are rejected.
# Its instances whose replacements go elsewhere stop all the same, or two would hold one name.
format: sim/1
name: a-rejected-node-still-stops-what-is-replaced

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job: {id: web, at: 3s, count: 4, update: {max_parallel: 4}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 10s}
  - {at: 20s, do: register-job, job: web}
  - {at: 21s, do: make-ineligible, target: node(1)}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 1 && alloc.total(web) == 6"
  eventually:
    - "alloc.current(web) == 4"
