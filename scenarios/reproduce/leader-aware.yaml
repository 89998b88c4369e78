# What does etcd's proposed leader-aware client balancer save, against today's round robin?
#
#   etcdsim run reproduce/leader-aware --balancer round-robin
#   etcdsim run reproduce/leader-aware --balancer leader-aware
#   etcdsim reproduce leader-aware                     against what its proposal reports
name: leader-aware
description: >
  Large puts through both policies. Expect 8/3 of a value's size on the peer network with round robin (two thirds of the puts
  are forwarded first, then the leader sends to two followers) and twice its size when mutations go to the leader.

seed: 1

cluster:
  members: 3
  version: "3.5"
  disk: ssd

client:
  balancer: leader-aware

workload:
  kind: open-loop
  operations: put
  value-size: 64KiB
  rate: 20/s # every 50 ms
  arrivals: even
  count: 300

stop:
  after: 1m
