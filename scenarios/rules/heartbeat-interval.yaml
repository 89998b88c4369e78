# Should etcd's heartbeat interval be the round-trip time? etcd's tuning page says so. docs/studies/rules.md has the answer.
#
#   etcdsim sweep rules/heartbeat-interval
name: heartbeat-interval
description: >
  Three members with an RTT of 50 ms, and heartbeat intervals above and below that. The election timeout stays at a second.
  Each runs with and without a leader crash. Expect no difference, apart from the CPU time that frequent heartbeats cost.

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
    egress: { delay: 25ms, jitter: 5ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 40/s
  value-size: 1KiB

stop:
  after: 20s

sweep:
  axes:
    cluster.raft.heartbeat-interval: [10ms, 25ms, 50ms, 75ms, 100ms, 200ms]
    faults:
      - []
      - [{ at: 5s, action: crash, target: leader }]
  replications: 2
