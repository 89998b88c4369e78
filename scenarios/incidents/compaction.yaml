# A long history is compacted at once.
#
#   etcdsim run incidents/compaction
name: compaction
description: >
  Two million old versions of keys are removed, after a long time without compaction. etcd does that in batches with pauses
  between them, so clients hardly notice.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 8GiB }
  prefill: { size: 3GiB, keys: 100000, history: 2000000 }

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
  - { at: 10s, action: compact, target: leader }

stop:
  after: 40s
