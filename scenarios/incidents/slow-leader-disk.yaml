# The leader's disk is too slow. What shows it, and what helps?
#
#   etcdsim run incidents/slow-leader-disk
#   etcdsim sweep incidents/slow-leader-disk      the same with another leader
name: slow-leader-disk
description: >
  On the leader, an fsync takes 80 ms, as on a busy hard disk. Every write and every linearizable read waits for it, whichever
  member receives it. Moving leadership to a member with a good disk helps all clients that are not connected to the slow
  member.

seed: 1

cluster:
  members:
    - name: m1
      disk: { fsync: { lognormal: { median: 80ms, sigma: 0.6 } } }
    - m2
    - m3
  version: "3.5"
  leader: m1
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
    cluster.leader: [m1, m2]
