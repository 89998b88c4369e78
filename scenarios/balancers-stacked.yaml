# The same as scenarios/balancers.yaml in the stacked topology: each of three apiservers knows only the member on its
# own host.
#
#   etcdsim compare balancers-stacked
name: balancers-stacked
description: >
  Does the balancer matter if there is only one endpoint to choose from? It should not.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  topology: stacked
  apiservers: 3

network:
  members:
    egress: { delay: 15ms }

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
