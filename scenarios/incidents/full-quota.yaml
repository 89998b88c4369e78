# The database has reached its quota.
#
#   etcdsim run incidents/full-quota
#   etcdsim sweep incidents/full-quota            the same with etcd's default quota
#   etcdsim sweep full-database                   what gets a cluster out of this, and what does not
name: full-quota
description: >
  Every write fails: mvcc: database space exceeded. Reads still work. The quota is a sixteenth of etcd's default, so that the
  run is short.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 128MiB }
  prefill: { size: 134MB, keys: 90000, prefix: /registry/events/ } # 128 MiB are 134.2 MB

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

stop:
  after: 40s

sweep:
  axes:
    cluster.raft.quota-backend-bytes: [128MiB, 2GiB]
