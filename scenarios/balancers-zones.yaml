# The same as scenarios/balancers.yaml with members in three regions. The leader m1 is in a remote region, and m2 in the
# client's own.
#
#   etcdsim compare balancers-zones
name: balancers-zones
description: >
  Which balancer is best if the members are in three regions (us-east-1, us-west-1, us-west-2) and the client is in one of
  them (us-west-1)? Expect little difference, since the local member has to reach the leader in any case.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  zones:
    rtt: aws-regions
    of: { m1: us-east-1, m2: us-west-1, m3: us-west-2, client1: us-west-1 }

client:
  balancer: round-robin
  request-timeout: 2s

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  value-size: 1KiB
  rate: 40/s
  count: 400

faults: []

stop:
  after: 1m

sweep:
  axes:
    faults:
      - []
      - [{ at: 3s, action: crash, target: leader, for: 4s }]
      - [{ at: 3s, action: pause, target: m2, for: 4s }]
      - [{ at: 3s, action: partition, target: m2, for: 4s }]
      - [{ at: 3s, action: slow-disk, target: m1, extra: 50ms, for: 4s }]
    client.balancer:
      - round-robin
      - pick-leader
      - leader-aware
      - writes-to-leader
      - grpc-1.0
      - grpc-1.7
      - { name: pick-first, shuffle: true } # otherwise it would always choose m1, which happens to lead
      - random
      - least-request
      - peak-ewma
      - { name: weighted-round-robin, blackout: 1s } # the usual 10 s would be the whole run
      - nearest
      - { name: outlier-detection, interval: 1s, base-ejection: 5s } # the usual 10 s would be the whole run
  replications: 20
