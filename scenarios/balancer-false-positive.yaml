# The client of etcd 3.2 and 3.3 (balancer grpc-1.7) avoids an endpoint for 5 s after its connection broke, even if the
# endpoint is back at once. Here it is the only one that the client can reach.
#
#   etcdsim sweep balancer-false-positive
name: balancer-false-positive
description: >
  What does it cost to avoid an endpoint for 5 s if it is back after 0.2 s and no other is reachable? Expect grpc-1.7 to get
  no responses for 5 s. Round robin reconnects after a second.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m2 # so that the restart of m1 costs no election
  disk: ssd

network:
  members:
    egress: { delay: 5ms }

client:
  balancer: grpc-1.7
  request-timeout: 20s # so that waiting calls do not fail

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 20/s
  arrivals: even
  count: 240
  cold-start: true # so that the client never connects to the two members below

faults:
  # The client is partitioned from two of the three members from the start.
  - { at: 0s, action: partition, target: m2, from: clients }
  - { at: 0s, action: partition, target: m3, from: clients }
  - { at: 3s, action: crash, target: m1, for: 200ms }

stop:
  after: 1m

sweep:
  axes:
    client.balancer: [grpc-1.7, round-robin, pick-first]
