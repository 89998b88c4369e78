# What does each kind of work cost a member? This is the machine on which measurements/costs/table.csv was measured.
#
#   etcdsim reproduce costs
name: costs
description: >
  Three members and their clients share two cores, and keep their data in memory. The suite adds one kind of work at a time, and
  divides the members' CPU time by that of a small read.

seed: 1

cluster:
  members: 3
  leader: m1
  disk: memory
  shared-cores: 2
  cpu: { speed: 2.6 } # a small read takes as long as it did on that machine

network:
  base-latency: 10us # loopback

workload:
  kind: idle

stop:
  after: 1s
