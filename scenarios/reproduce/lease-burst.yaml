# How long does etcd take to revoke many leases at once, and what do writes notice?
#
#   etcdsim run reproduce/lease-burst
#   etcdsim reproduce lease-expiry                   against what was measured
name: lease-burst
description: >
  800 sessions lose their clients at once. etcd commits its database after each revocation, with two flushes of 12 ms, so the last
  lease ends about 20 s late. The writes are sent during that time.

seed: 1

cluster: { members: 3, version: "3.6", leader: m1, disk: { fsync: 12ms } }

workload:
  kind: mixed
  streams:
    leases: { operation: lease, callers: 800, count: 800, ttl: 8s, lifetime: 0s, to: leader }
    writes: { operation: put, rate: 7/s, arrivals: even, at: 10s, for: 15s, to: leader }

stop: { after: 45s, when-done: false }
