# One follower stalls repeatedly.
#
#   etcdsim run incidents/hanging-member
#   etcdsim sweep incidents/hanging-member        the same with all requests sent to the leader
name: hanging-member
description: >
  m3 stalls for 600 ms of each second, like a CPU-throttled container. Its connections stay open, so clients keep sending
  requests there and wait. Its disk and its network seem slow, but are not.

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
  - { every: 1s, action: pause, target: m3, for: 600ms }

stop:
  after: 40s

sweep:
  axes:
    client.balancer: [round-robin, pick-leader]
