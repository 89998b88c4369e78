# What happens if leases expire faster than etcd can revoke them?
#
#   etcdsim run reproduce/lease-overload
#   etcdsim reproduce lease-expiry                   against what was measured
name: lease-overload
description: >
  For 30 s, 100 keys per second get a lease of their own, which nobody renews. With two flushes of 10 ms per revocation, etcd can
  revoke only 50 per second. Writes queue behind the revocations, and some time out.

seed: 1

cluster: { members: 3, version: "3.6", leader: m1, disk: { fsync: 10ms } }

workload:
  kind: mixed
  streams:
    leases: { operation: lease, rate: 100/s, arrivals: even, for: 30s, ttl: 5s, lifetime: 0s, to: leader }
    writes: { operation: put, rate: 10/s, arrivals: even, to: leader }

stop: { after: 60s, when-done: false }
