# An administrator writes the scheduler's configuration without the field allow_overlap. The stored
# value must stay.
format: sim/1
name: a-write-without-allow-overlap-keeps-it

cluster: {servers: 1, nodes: [{count: 1}], knobs: {acl: true}}

load:
  - {job: {id: web, count: 1}}
  - {client: {kind: tenant, rate: 1/7s}}
  - {client: {kind: administrator, rate: 4/1s}}

timeline:
  - {at: 15s, do: allow-overlap}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 5m}]
