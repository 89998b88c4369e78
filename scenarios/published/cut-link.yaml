# The leader and a follower cannot reach each other, but both reach the third member.
#
#   etcdsim run published/cut-link
name: cut-link
description: >
  Does the leader change? It should not: the third member still hears from it, and ignores the follower's vote requests.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1

client:
  balancer: { name: fixed, to: m3 }

workload:
  kind: sequential
  operations: put
  think-time: 100ms
  watchers: [{ name: cut-off, balancer: { name: fixed, to: m2 } }]

faults:
  - { at: 2s, action: cut-link, target: m1, peer: m2 }

stop:
  after: 30s
