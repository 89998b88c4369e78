# The leader is defragmented while clients use it.
#
#   etcdsim run incidents/defragmentation
#   etcdsim sweep incidents/defragmentation       the same with a tenth of the data
name: defragmentation
description: >
  Defragmentation blocks all of a member's requests until it is done, which takes several seconds per GiB. The leader still
  sends heartbeats, so no other member takes over.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 8GiB }
  prefill: { size: 3GiB, keys: 700000 }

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

faults:
  - { at: 10s, action: defragment, target: leader }

stop:
  after: 40s

sweep:
  axes:
    cluster.prefill.size: [3GiB, 300MiB]
