# etcdsim compare balancers-leader-aware
name: balancers-leader-aware
description: >
  What does leader-aware gain on members whose responses do not name the leader, as in every release up to 3.7? It then only
  polls. After a transfer it should send all writes to a follower until the next poll, which is slower than round robin.

cluster:
  members: 3
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 15ms }

client:
  balancer: { name: leader-aware, headers: false }

workload:
  kind: open-loop
  operations: put
  rate: 20/s

faults:
  - { at: 4s, action: move-leader, target: m2 }

stop:
  after: 30s

sweep:
  axes:
    faults:
      - []
      - [{ at: 4s, action: move-leader, target: m2 }]
    client.balancer: [round-robin, { name: leader-aware, headers: false }, leader-aware]
  replications: 10
