# What does a client notice of `etcdctl move-leader`?
#
#   etcdsim run reproduce/leader-transfer
#   etcdsim reproduce leader-transfer                against what was measured
#
# Mostly nothing beyond one slower put. But a leader drops proposals during a transfer: one that a follower forwarded to it
# at that time is silently lost, and its client waits for its timeout.
name: leader-transfer
description: >
  What does a sequential client see when leadership is transferred? Expect no gap beyond one more operation in most runs, and
  a whole timeout of 5 s where its put reached the old leader through a follower during the transfer.

seed: 1

cluster:
  members: 3
  version: "3.4"
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2

network:
  members:
    egress: { delay: 45ms }

client:
  balancer: round-robin

workload:
  kind: sequential
  operations: put
  timeout: 5s

faults:
  - { at: 1000ms, action: move-leader, target: follower }

stop:
  after: 8s

sweep:
  axes:
    network.members.egress.delay: [0ms, 45ms]
    # Spread over one round-robin cycle, which at 45 ms takes 0.6 s.
    faults[0].at: [1000ms, 1100ms, 1200ms, 1300ms, 1400ms, 1500ms]
  replications: 2
