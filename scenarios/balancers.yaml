# Every balancer with the same requests, at every egress delay, and with every fault. The requests and the random
# numbers of a replication are the same for all balancers, so their results can be compared pair by pair.
#
#   npm run results -- balancers     this, and its siblings for other topologies and for start-up, into results/
#   etcdsim compare balancers        this alone
#   etcdsim run balancers --balancer leader-aware --set network.members.egress.delay=45ms
name: balancers
description: >
  Which balancer is best for mixed reads and writes, and does that hold when something fails? Expect balancers that know the
  leader to save the detour through a follower (2 D per write, where D is the one-way egress delay). If a member hangs, round
  robin should lose a third of its calls, and balancers that count calls in flight only a few.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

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
  count: 400 # 10 s

faults: []

stop:
  after: 1m

sweep:
  axes:
    network.members.egress.delay: [0ms, 15ms, 45ms, 100ms]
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
