# The leader of a Kubernetes cluster is defragmented: its database has 950 MB, and 600 MB afterwards.
#
#   etcdsim run published/defragmented-leader
name: defragmented-leader
description: >
  How long do reads take meanwhile? Expect those sent to the leader to wait until it is done, which takes seconds.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  raft: { quota-backend-bytes: 8GiB }
  prefill: { size: 950MB, keys: 100000, free: 37% }

client:
  balancer: { name: fixed, to: leader }

workload:
  kind: mixed
  streams:
    reads: { operation: get, rate: 20/s, value-size: 500B }
    writes: { operation: put, rate: 20/s, value-size: 500B }

faults:
  - { at: 1s, action: defragment, target: leader }

stop:
  after: 8s
