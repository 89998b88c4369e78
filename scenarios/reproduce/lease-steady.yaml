# What does a steady rate of expiring leases cost, while etcd still keeps up?
#
#   etcdsim run reproduce/lease-steady
#   etcdsim reproduce lease-expiry                   against what was measured
name: lease-steady
description: >
  30 keys per second get a lease of their own, which nobody renews. Twice per second, the leader revokes those that have expired.
  Each revocation takes two flushes of 12 ms, so the database is locked for about three quarters of the time.

seed: 1

cluster: { members: 3, version: "3.6", leader: m1, disk: { fsync: 12ms } }

workload:
  kind: mixed
  streams:
    leases: { operation: lease, rate: 30/s, arrivals: even, for: 30s, ttl: 4s, lifetime: 0s, to: leader }
    writes: { operation: put, rate: 23/s, arrivals: even, at: 5s, for: 28s, to: leader }

stop: { after: 38s, when-done: false }
