# How long does an election take across a WAN, by the number of surviving servers? (AvailSim, chapter 9 of the Raft dissertation)
#
#   etcdsim reproduce availsim
#
# Nothing is calibrated: one-way latency and timeouts are the dissertation's, disk and CPU take no time. The suite runs thousands
# of elections, and also varies the members and a constant latency for the closed form of split votes; run by itself, this
# file crashes one leader.
name: availsim
description: >
  How long until five servers, of which none, one or two have failed, have a leader when all their timers start at once?
  Expect the shortest timeout and a round trip, and another timeout for each split vote.

seed: 1

cluster:
  members: 5
  version: "3.5"
  cpu: { speed: 1000 }
  disk: { fsync: 0ms }
  raft:
    election-timer: continuous
    election-timeout: 300ms
    election-timeout-max: 600ms
    heartbeat-interval: 150ms
    pre-vote: false
    check-quorum: false

network:
  base-latency: { uniform: { min: 30ms, max: 40ms } }

workload:
  kind: idle

faults:
  - at: 5s
    action: crash
    target: leader

stop:
  after: 15s
