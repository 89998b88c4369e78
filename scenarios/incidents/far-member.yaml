# One follower has a high RTT to the others.
#
#   etcdsim run incidents/far-member
#   etcdsim sweep incidents/far-member            the same with all requests sent to the leader
name: far-member
description: >
  The RTT between m3 and the other two is 80 ms; between those two it is 1 ms. They form a quorum, so most clients notice
  nothing. Clients of m3 wait for its round trip to the leader.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members: { egress: { delay: 0.4ms } }
  links:
    - { from: m1, to: m3, delay: 40ms }
    - { from: m3, to: m1, delay: 40ms }
    - { from: m2, to: m3, delay: 40ms }
    - { from: m3, to: m2, delay: 40ms }

client:
  balancer: round-robin

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 150/s
  value-size: 1KiB
  timeout: 10s

stop:
  after: 40s

sweep:
  axes:
    client.balancer: [round-robin, pick-leader]
