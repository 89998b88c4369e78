# What does each kind of work cost a member? This is the machine on which measurements/costs/table.csv was measured.
# It has speed 1.
#
#   etcdsim reproduce costs
name: costs
description: >
  Three members and their clients share two cores, and keep their data in memory. The suite adds one kind of work at a time, and
  compares the members' CPU time per operation.

seed: 1

cluster:
  members: 3
  leader: m1
  disk: memory
  shared-cores: 2
  cpu: { costs: { commit: 500us } } # in memory, as an execution trace shows

network:
  base-latency: 10us # loopback

workload:
  kind: idle

stop:
  after: 1s
