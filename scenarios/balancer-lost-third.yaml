# A follower hangs (SIGSTOP): its connections stay open, but it does not respond. Round robin does not notice.
#
#   etcdsim sweep balancer-lost-third
name: balancer-lost-third
description: >
  Which balancers notice a member that is connected but does not respond? Expect round robin to lose one call in three.
  Balancers that count calls in flight should lose a few, and those that use only the leader none.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 5ms }

client:
  balancer: round-robin
  request-timeout: 1s

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 60/s
  arrivals: even
  count: 900

faults:
  - { at: 2s, action: pause, target: m2, for: 10s }

stop:
  after: 1m

sweep:
  axes:
    client.balancer:
      [
        round-robin,
        random,
        least-request,
        peak-ewma,
        leader-aware,
        pick-leader,
        nearest,
        { name: outlier-detection, interval: 2s },
      ]
