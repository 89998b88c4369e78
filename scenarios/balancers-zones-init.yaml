# The same as balancers-init with members in three regions. The leader m1 is in a remote region, and m2 in the client's own.
#
#   etcdsim compare balancers-zones-init
name: balancers-zones-init
description: >
  How soon does a control plane start with each balancer if the members are in three regions? Expect little difference: a
  request to the local member is forwarded to the leader, which costs the same RTT as sending it there directly.

seed: 1

cluster:
  members: 3
  version: "3.6"
  leader: m1
  disk: ssd

network:
  zones:
    rtt: aws-regions
    of: { m1: us-east-1, m2: us-west-1, m3: us-west-2, client1: us-west-1 }

client:
  balancer: round-robin
  request-timeout: 0s

workload:
  kind: kube-apiserver-init
  version: "1.36"
  leader-election: false

faults: []

stop:
  after: 15m

sweep:
  axes:
    faults:
      - []
      - [{ at: 5s, action: crash, target: leader, for: 4s }]
      - [{ at: 5s, action: pause, target: m2, for: 4s }]
      - [{ at: 5s, action: partition, target: m2, for: 4s }]
      - [{ at: 5s, action: slow-disk, target: m1, extra: 50ms, for: 4s }]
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
