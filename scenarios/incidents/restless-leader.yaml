# The leader changes often.
#
#   etcdsim run incidents/restless-leader
#   etcdsim sweep incidents/restless-leader       the same with a longer election timeout
name: restless-leader
description: >
  The current leader stalls for two seconds now and then, as on a machine that swaps. The others elect a new leader each time.
  Mean latency hardly changes, but writes stop for a second or longer.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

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

faults:
  - { every: 15s, action: pause, target: leader, for: 2s }

stop:
  after: 1m

sweep:
  axes:
    cluster.raft.election-timeout: [1s, 5s]
