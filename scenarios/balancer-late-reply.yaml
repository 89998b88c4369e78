# Responses from m3 reach the client 2 s late. The first one still names m1 as the leader. By the time it arrives, m2
# leads, and the client knows it from other responses.
#
#   etcdsim run balancer-late-reply
name: balancer-late-reply
description: >
  Can a late response make the client return to the old leader? Not with leader-aware, which ignores responses to requests
  that it sent before it learnt of the new leader. So no write should go to m1 once m2 is known.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 5ms }
  links:
    - { from: m3, to: client1, delay: 2s }

client:
  balancer: leader-aware
  request-timeout: 10s

workload:
  kind: open-loop
  operations: put
  rate: 50/s
  arrivals: even
  count: 500

faults:
  - { at: 5s, action: move-leader, target: m2 }

stop:
  after: 1m
