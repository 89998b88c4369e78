# A lease of 10 s has 4 s left when the leader restarts.
#
#   etcdsim run published/lease-after-restart
name: lease-after-restart
description: >
  When does the lease expire, if nobody renews it? Expect the new leader to reset its TTL to 10 s.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1

workload: { kind: mixed, streams: { locks: { operation: lease, ttl: 10s, lifetime: 0s, count: 1 } } }

faults:
  - { at: 6s, action: restart, target: leader }

stop:
  after: 30s
  when-done: false
