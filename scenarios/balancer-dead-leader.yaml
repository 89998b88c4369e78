# A write that is sent to a follower is forwarded to the leader. If the leader dies at that moment, the follower does
# not find out, and the client waits until its deadline. A client that is connected to the leader itself gets an error
# at once.
#
#   etcdsim sweep balancer-dead-leader
#
# Twelve clients write once, wait for 3 s, and write again. The leader dies during the second writes. A client that writes again
# before the next election waits for its deadline with every balancer, because followers still forward to the dead leader.
name: balancer-dead-leader
description: >
  Which clients wait for their full deadline after the leader has died? With round robin, those whose writes were being
  forwarded to the leader. With balancers that send writes to the leader, no client should wait.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 100ms }

client:
  balancer: round-robin
  request-timeout: 5s # shorter than the 7 s after which etcd itself gives up

workload:
  kind: closed-loop
  operations: put
  clients: 12
  think-time: 3s
  count: 24
  dial-first: true # the time of the crash includes the dial

faults:
  - { at: 3800ms, action: crash, target: leader }

stop:
  after: 1m

sweep:
  axes:
    client.balancer: [round-robin, random, pick-leader, writes-to-leader, leader-aware]
