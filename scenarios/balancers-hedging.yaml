# Hedged reads with one slow follower, under the balancers that differ most in how they avoid it.
#
#   etcdsim compare balancers-hedging --axis client.hedging
name: balancers-hedging
description: >
  Do hedged reads help when one follower's disk is slow? Expect them to cut the p99 of reads with round robin, which keeps sending a
  third of them there, and to add nothing to a balancer that avoids that follower. A delay below the usual latency doubles the reads.

cluster: { members: 3, leader: m1, disk: ssd }

network:
  members:
    egress: { delay: 2ms }

client:
  request-timeout: 2s
  hedging: { delay: 20ms }

workload: { kind: open-loop, operations: { put: 1, lget: 4 }, rate: 100/s, count: 500 }

faults: [{ at: 0s, action: slow-disk, target: m3, extra: 80ms }]

sweep:
  axes:
    client.balancer: [round-robin, least-request, peak-ewma, leader-aware, pick-leader]
    client.hedging: ["off", { delay: 20ms }, { delay: 5ms }]
  replications: 10
