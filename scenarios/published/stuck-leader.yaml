# The leader cannot write for 5 s. Clients renew their 4 s leases continuously, but not through this member.
#
#   etcdsim run published/stuck-leader
name: stuck-leader
description: >
  Do the leases survive? Expect the old leader to revoke some of them when it resumes, before it hears of its successor.
  It depends on the timing whether that is one lease or all, so try several replications.

seed: 1

cluster:
  members: 3
  version: "3.4"
  patch: 6
  leader: m1

workload:
  kind: mixed
  streams:
    keys: { operation: lease, ttl: 4s, callers: 20, to: m2 }
    writes: { operation: put, rate: 20/s, to: m1 }

faults:
  - { at: 10s, action: slow-disk, target: m1, extra: 5s, for: 1s }

stop:
  after: 25s
