# The balancer grpc-1.0 sends everything to one member, until that member returns an error or
# the connection breaks. A member that is partitioned from the others does neither before the client's deadline.
#
#   etcdsim sweep balancer-stale-pin
name: balancer-stale-pin
description: >
  What does a client see if its member is partitioned from the others? With grpc-1.0, expect every call to fail at its
  deadline until the partition ends. grpc-1.7 should move to another member after the first failure, and round robin should
  lose one call in three.

seed: 3 # with this seed grpc-1.0 picks the member that will be partitioned

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 5ms }
  hosts:
    m2: { egress: { delay: 1ms } } # so that grpc-1.7 is connected to it first

client:
  balancer: grpc-1.0
  request-timeout: 2s # shorter than the 7 s after which etcd itself gives up

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 20/s
  arrivals: even
  count: 300

faults:
  - { at: 2s, action: partition, target: m2, for: 10s } # from the other members; clients still reach it

stop:
  after: 1m

sweep:
  axes:
    client.balancer: [grpc-1.0, grpc-1.7, round-robin, pick-leader]
