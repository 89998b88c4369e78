# The etcd authors' machines on Google Cloud: an fsync takes 0.6 ms, and the RTT is 0.3 ms.
#
#   etcdsim run published/one-client
#   etcdsim run published/one-client --set cluster.members=1
name: one-client
description: >
  How many writes per second does a single client get, with three members and with one? Expect one member to save the round
  trip, and no more.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  disk: { fsync: { lognormal: { median: 0.6ms, sigma: 0.3 } } }
  cpu: { cores: 8, speed: 1.5 } # as in reproduce/published
  client-cpu: { cores: 8, speed: 1.5 }

network:
  base-latency: 150us

workload: { kind: benchmark-put, target-leader: true, total: 2000, val-size: 256, sequential-keys: true }

stop:
  after: 60s
