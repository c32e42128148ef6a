# A replica misses a policy, its role, an auth method and its rule during a cut (Nomad issue 14176).
# It gets them in order, although its leader crashes as the cut ends.
format: sim/1
name: roles-arrive-after-their-policies
cluster: {servers: 3, knobs: {acl: true}}
phases: [{name: chaos, for: 40s}]
regions:
  - name: east
  - name: west
    timeline: [{at: 31s, do: crash, target: leader, restart: 2s}]
    check:
      always: ["region.role(ops) -> region.policy(ops)"]
      sometimes: ["region.lag >= 15"]
      eventually: ["region.role(ops) && region.lag == 0"]
federation:
  authority: east
  timeline:
    - {at: 10s, do: cut, in: west, for: 20s}
    - {at: 11s, do: put-policy, name: ops}
    - {at: 12s, do: put-role, name: ops}
    - {at: 13s, do: put-auth-method, name: sso}
    - {at: 14s, do: put-binding-rule, name: sso}
