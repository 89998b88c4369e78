# A follower loses its network for a while. PreVote is off, so it comes back with a higher term.
#
#   etcdsim run published/returning-follower
name: returning-follower
description: >
  How long is there no leader when the follower is back? Expect the leader to step down, and an election that may take several
  timeouts of 15 to 30 s: the follower cannot win, but delays the others.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  raft: { heartbeat-interval: 3s, election-timeout: 15s }

client:
  balancer: { name: fixed, to: m3 }

workload: { kind: sequential, operations: put, think-time: 100ms }

faults:
  - { at: 5s, action: partition, target: m2, from: all, for: 75s }

stop:
  after: 5m
