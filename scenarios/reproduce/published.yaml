# etcd's own performance page: three members of 8 vCPUs each, a client of 16, on Google Cloud.
#
#   etcdsim run reproduce/published
#   etcdsim reproduce published
name: published
description: >
  How many writes and reads does etcd's documentation report, to the leader and to all members? Expect one client to be faster
  at the leader, and a thousand to get more writes from all members.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  # Calibrated to the reported serializable reads: 1.5 times as fast as the cores that the CPU costs were measured on.
  cpu: { cores: 8, speed: 1.5 }
  client-cpu: { cores: 16, speed: 1.5 }
  # A persistent SSD of 50 GB. Google documents a sustained write throughput of 0.48 MB/s per GB.
  disk: { fsync: { lognormal: { median: 1ms, sigma: 0.4 } }, write-rate: 24MB/s }

network:
  base-latency: 60us

client:
  balancer: { name: fixed, to: leader }

workload:
  kind: closed-loop
  operations: put
  key-size: 8B
  value-size: 256B
  clients: 1000
  connections: 100

stop:
  after: 600ms
