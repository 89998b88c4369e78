# The leader crashes. This client drops its leader hint as soon as its connection breaks, and polls again within 3 s.
#
#   etcdsim run balancer-recovery
#   etcdsim sweep balancer-recovery
name: balancer-recovery
description: >
  How soon after an election does leader-aware send writes to the new leader? It should as soon as the first response names
  the new leader, and within 3 s at the latest. pick-leader has to wait for its next poll.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 15ms }

client:
  balancer: leader-aware
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 50/s
  arrivals: even
  count: 800

faults:
  - { at: 5500ms, action: crash, target: leader }

stop:
  after: 1m

sweep:
  axes:
    client.balancer: [leader-aware, pick-leader]
