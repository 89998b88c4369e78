# The leader sends every write to two followers. A write that arrived at a follower has been sent to the leader first.
#
#   etcdsim sweep balancer-peer-bytes
name: balancer-peer-bytes
description: >
  How much peer traffic does a put of 64 KiB cause? For a put of size S, expect 8/3 S with round robin, which sends two thirds
  of the puts to followers, and 2 S with leader-aware. The authors of leader-aware measured 175,467 and 131,590 bytes.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

client:
  balancer: round-robin

workload:
  kind: sequential
  operations: put
  value-size: 64KiB
  count: 60

stop:
  after: 1m

sweep:
  axes:
    client.balancer: [round-robin, leader-aware]
