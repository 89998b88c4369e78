# Many leases expire.
#
#   etcdsim run incidents/expiring-leases
#   etcdsim sweep incidents/expiring-leases       the same with a tenth of the leases
name: expiring-leases
description: >
  A client grants 100 leases per second, and lets them expire. Each member commits its database after every expired lease, and
  applies nothing else meanwhile. An fsync takes only 4 ms, but these commits fill most of the time.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: { fsync: { lognormal: { median: 4ms, sigma: 0.3 } } }

network:
  members: { egress: { delay: 0.4ms } }

client:
  balancer: round-robin

workload:
  kind: mixed
  streams:
    writes: { operation: put, rate: 50/s, value-size: 1KiB }
    reads: { operation: get, rate: 100/s }
    leases: { operation: lease, rate: 100/s, ttl: 2s, keys: 0, lifetime: 0s }

stop:
  after: 40s

sweep:
  axes:
    workload.streams.leases.rate: [100/s, 10/s]
