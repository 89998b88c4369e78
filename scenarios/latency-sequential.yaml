# What does a single request cost on an idle cluster? One client sends one request at a time, as it was
# measured on a real etcd.
#
#   etcdsim run latency-sequential                                              through the client's round robin
#   etcdsim run latency-sequential --set "client.balancer={name: fixed, to: leader}"
#   etcdsim sweep latency-sequential                                            every delay, through each kind of member
#
# With a one-way egress delay D on every member, a request takes 3 D through the leader and 5 D through a follower. A
# serializable read takes 1 D, and may return stale data.
name: latency-sequential
description: >
  How long does each kind of request take through the leader and through a follower? Expect 3 D and 5 D for writes and
  linearizable reads, and 1 D for serializable reads, plus about a millisecond for CPU and disk.

seed: 1

cluster:
  members: 3
  version: "3.4" # as on the testbed: PreVote is off
  leader: m1
  disk: virtual-disk # the testbed's: a flush takes about 1.5 ms, with a stall now and then
  shared-disk: true
  shared-cores: 2 # members and client share one machine with two cores

network:
  members:
    egress: { delay: 15ms }

client:
  balancer: round-robin

workload:
  kind: sequential
  # put: one write. txn: create if absent. lget: linearizable read. sget: serializable read. As many of each.
  operations: { put: 1, txn: 1, lget: 1, sget: 1 }
  value-size: 256B
  count: 400

stop:
  after: 10m # of simulated time, if the workload has not ended before

sweep:
  axes:
    network.members.egress.delay: [0ms, 5ms, 15ms, 45ms]
    client.balancer:
      - round-robin
      - { name: fixed, to: leader }
      - { name: fixed, to: follower }
  replications: 1
