# Who wins when a member's CPU is the bottleneck: sending everything to the leader, or round robin?
#
#   etcdsim sweep reproduce/throughput-quota --vary "client.balancer=round-robin,{name: fixed, to: leader}" --vary "workload.clients=8,64,256"
#   etcdsim reproduce crossover
name: throughput-quota
description: >
  Each member is limited to 0.3 of a core. Expect the leader alone to win with few clients, since nothing is forwarded, and to
  lose with many, since its CPU is saturated while the followers' is not.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  disk: virtual-disk
  shared-disk: true
  # 3 ms in every 10 ms: with a long period, most requests would be much faster than the average and a few much slower.
  # With 8 clients, the measured median is 0.8 to 0.9 of the mean.
  cpu: { cores: 0.3, quota-period: 10ms }

client:
  balancer: { name: fixed, to: leader }

workload:
  kind: closed-loop
  operations: put
  value-size: 256B
  clients: 64
  connections: 64

stop:
  after: 6s
