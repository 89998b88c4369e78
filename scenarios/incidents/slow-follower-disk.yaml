# A follower's disk is too slow.
#
#   etcdsim run incidents/slow-follower-disk
#   etcdsim sweep incidents/slow-follower-disk    the same with all requests sent to the leader
name: slow-follower-disk
description: >
  On one follower, an fsync takes 80 ms. The leader and the other follower are a quorum without it, so most clients notice
  nothing. Those connected to it wait.

seed: 1

cluster:
  members:
    - name: m1
      disk: { fsync: { lognormal: { median: 80ms, sigma: 0.6 } } }
    - m2
    - m3
  version: "3.5"
  leader: m2
  disk: ssd

network:
  members: { egress: { delay: 0.4ms } }

client:
  balancer: round-robin

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 150/s
  value-size: 1KiB
  timeout: 10s

stop:
  after: 40s

sweep:
  axes:
    client.balancer: [round-robin, pick-leader]
