# The election timeout is too short for the RTT between the members.
#
#   etcdsim run incidents/short-election-timeout
#   etcdsim sweep incidents/short-election-timeout  the same with a timeout of ten RTTs
name: short-election-timeout
description: >
  The election timeout is 200 ms, for a quick failover, but the RTT between members is 200 ms too, with 0.5 % packet loss. So
  followers keep timing out.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  raft: { heartbeat-interval: 40ms, election-timeout: 200ms }

network:
  members: { egress: { delay: 100ms, loss: 0.5% } }

client:
  balancer: round-robin

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 150/s
  value-size: 1KiB
  timeout: 10s

stop:
  after: 40s

sweep:
  axes:
    cluster.raft:
      - { heartbeat-interval: 40ms, election-timeout: 200ms }
      - { heartbeat-interval: 200ms, election-timeout: 2s }
