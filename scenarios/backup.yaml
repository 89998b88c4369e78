# etcd is backed up every few hours. Do clients notice?
#
#   etcdsim run backup
#   etcdsim run backup --set "faults[0].target=follower"
#   etcdsim run backup --set cluster.cpu.cores=1
#   etcdsim sweep backup                                                       leader or follower, 0.5 to 8 GB
name: backup
description: >
  What does it cost to save a snapshot of a 2 GB database? The member streams its whole database file while it keeps serving
  requests. That keeps one core busy for 14 s, and a 1 Gbit/s link for 17 s. Request latency hardly changes, unless etcd has
  to share one core: then it doubles.

seed: 1

cluster:
  members: 3
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 16GiB }
  prefill: { size: 2GB, keys: 500000 }

network:
  members: { line-rate: 1Gbit }

workload:
  kind: open-loop
  operations: { put: 1, lget: 3 }
  rate: 100/s
  value-size: 1kB

faults:
  - { at: 5s, action: save-snapshot, target: leader }

stop:
  after: 25s

sweep:
  axes:
    faults[0].target: [leader, follower]
    cluster.prefill.size: [500MB, 2GB, 8GB]
  replications: 1
