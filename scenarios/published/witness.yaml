# Two data centres with an RTT of 0.5 ms, and a third member at an RTT of 50 ms from both.
#
#   etcdsim run published/witness
#   etcdsim run published/witness --set cluster.leader=c      the remote member leads
name: witness
description: >
  How much slower do writes and reads become when the remote member leads, or when a data centre is lost? Expect one to two
  round trips of 50 ms, and no slowdown as long as both data centres work.

seed: 1

cluster:
  members: [a, b, c]
  version: "3.6"
  leader: a
  disk: { fsync: { lognormal: { median: 1ms, sigma: 0.7 } } } # its p99 was 2 to 8 ms
  raft: { heartbeat-interval: 500ms, election-timeout: 5s } # RKE2's

network:
  base-latency: 250us
  links:
    - { from: a, to: c, delay: 25ms }
    - { from: c, to: a, delay: 25ms }
    - { from: b, to: c, delay: 25ms }
    - { from: c, to: b, delay: 25ms }

client:
  balancer: { name: fixed, to: b } # the API server beside member b

workload:
  kind: mixed
  streams:
    writes: { operation: put, rate: 4/s, value-size: 1KiB }
    reads: { operation: get, rate: 4/s }
    # The rest of the control plane. Its reads matter: a member runs one ReadIndex round at a time.
    other-writes: { operation: put, rate: 10/s }
    other-reads: { operation: get, rate: 30/s }

stop:
  after: 30s
