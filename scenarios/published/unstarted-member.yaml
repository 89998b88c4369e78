# A second member is added to a cluster of one, and does not run yet.
#
#   etcdsim run published/unstarted-member
name: unstarted-member
description: >
  Does the cluster still work? Expect every write to fail, since a quorum of two members is both of them.

seed: 1
allow-quorum-loss: true

cluster:
  members: 2
  version: "3.4"
  leader: m1

client:
  balancer: { name: fixed, to: m1 }

workload: { kind: sequential, operations: put, think-time: 100ms, timeout: 5s }

faults: # m2 belongs to the cluster at first
  - { at: 1s, action: change-members, target: m2, change: remove }
  - { at: 2s, action: crash, target: m2 }
  - { at: 4s, action: change-members, target: m2, change: add }

stop:
  after: 30s
