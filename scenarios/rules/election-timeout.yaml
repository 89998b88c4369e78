# Must etcd's election timeout be ten times the round-trip time? etcd's tuning page says so. docs/studies/rules.md has the answer.
#
#   etcdsim sweep rules/election-timeout
name: election-timeout
description: >
  Three members with an RTT of 100 ms, and election timeouts from 1 to 20 times as long. Packet loss is 0 or 5 %; the disks
  are fast, or the slowest 1 % of fsyncs take up to half a second. Which timeouts lead to elections although every member is
  healthy?

seed: 1

cluster:
  members: 3
  version: "3.5"
  topology: stacked
  apiservers: 3
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 50ms, jitter: 10ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 20/s
  value-size: 1KiB

stop:
  after: 1m

sweep:
  axes:
    cluster.raft:
      - { heartbeat-interval: 20ms, election-timeout: 100ms }
      - { heartbeat-interval: 40ms, election-timeout: 200ms }
      - { heartbeat-interval: 60ms, election-timeout: 300ms }
      - { heartbeat-interval: 100ms, election-timeout: 500ms }
      - { heartbeat-interval: 100ms, election-timeout: 1s }
      - { heartbeat-interval: 100ms, election-timeout: 2s }
    network.members.egress.loss: [0%, 5%]
    cluster.disk:
      - ssd
      - fsync:
          mixture:
            - { weight: 0.99, of: { lognormal: { median: 150us, sigma: 0.4 } } }
            - { weight: 0.01, of: { uniform: { min: 200ms, max: 500ms } } }
  replications: 2
