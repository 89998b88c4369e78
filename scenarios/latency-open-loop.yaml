# Do requests slow each other down? Here they arrive at random times (a Poisson process), however many are still
# in flight.
#
#   etcdsim run latency-open-loop
#   etcdsim sweep latency-open-loop --vary "workload.operations=lget,put"
#
# Linearizable reads do: a member runs one ReadIndex round at a time, and reads that arrive meanwhile wait for the next one. So
# their mean latency grows with the rate, from 3 D to almost 4 D at the leader, and from 5 D to almost 7 D at a follower. Writes
# do not wait for each other. D is the one-way egress delay of every member.
name: latency-open-loop
description: >
  How does the latency of linearizable reads depend on their rate? At 50 requests per second, expect almost 4 D at the leader
  and 7 D at a follower, since reads wait for the ReadIndex round in flight.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2

network:
  members:
    egress: { delay: 15ms }

client:
  balancer: { name: fixed, to: leader } # everything to one member, the current leader

workload:
  kind: open-loop
  operations: lget
  existing-keys: false # the store is empty
  rate: 50/s
  arrivals: poisson # or even
  count: 2000

stop:
  after: 30m

sweep:
  axes:
    workload.rate: [5/s, 50/s]
    client.balancer:
      - { name: fixed, to: leader }
      - { name: fixed, to: follower }
      - round-robin
  replications: 1
