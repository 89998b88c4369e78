# Fires: etcdGRPCRequestsSlow and etcdMemberCommunicationSlow.
name: alert-far-apart
description: The RTT between members is 100 ms. A write takes one peer round trip at the leader, and two at a follower.

cluster:
  raft:
    heartbeat-interval: 200ms
    election-timeout: 2s

network:
  members:
    egress: { delay: 50ms }

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 5/s

stop:
  after: 20m
