# The same as balancers-init in the stacked topology: each of three apiservers knows only the member on its own host.
#
#   etcdsim compare balancers-stacked-init
name: balancers-stacked-init
description: >
  Does the balancer matter for the start of three control planes that have one endpoint each? It should not.

seed: 1

cluster:
  members: 3
  version: "3.6"
  leader: m1
  disk: ssd
  topology: stacked
  apiservers: 3

network:
  members:
    egress: { delay: 15ms }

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
