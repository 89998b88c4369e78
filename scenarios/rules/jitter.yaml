# Does jitter cost the leader its leadership? Red Hat says that 80 ms of latency (here: RTT) with 30 ms of jitter does. docs/studies/rules.md
# has the answer.
#
#   etcdsim sweep rules/jitter
name: jitter
description: >
  Three members with an RTT of 80 ms, increasing jitter, and etcd's default timeouts. Each direction has half of the jitter.
  Expect no elections: a follower waits for at least a second, and a leader sends ten heartbeats in that time, however late
  they are.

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
    egress: { delay: 40ms, jitter: 15ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 40/s
  value-size: 1KiB

stop:
  after: 1m

sweep:
  axes:
    network.members.egress.jitter: [0ms, 5ms, 10ms, 15ms, 25ms, 40ms]
  replications: 3
