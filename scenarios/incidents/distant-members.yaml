# The RTT between the members is high.
#
#   etcdsim run incidents/distant-members
#   etcdsim sweep incidents/distant-members       the same with all requests sent to the leader
name: distant-members
description: >
  The RTT between members is 80 ms. Each write takes at least one such round trip, and more if it goes through a follower.
  That is slow but steady: no request fails, and the leader stays.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members: { egress: { delay: 40ms } }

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
