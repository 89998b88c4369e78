# What do Raft's election timeouts cost when a leader crashes? (figure 16 of the Raft paper)
#
#   etcdsim reproduce raft-paper --reference ../reference
#
# Five LogCabin servers. The suite crashes the leader thousands of times and varies the two ends of the election timeout;
# run by itself, this file crashes it once.
name: raft-paper
description: >
  How long is a cluster without a leader after a crash, by the range of its election timeouts? Expect endless split votes
  where the range is narrow, and a fraction of the longest timeout where it is wide.

seed: 1

cluster:
  members: 5
  version: "3.5"
  cpu: { speed: 1000 } # CPU time is negligible next to the disk's milliseconds
  disk:
    # LogCabin writes and syncs one file with term and vote. Three writes in a row (the candidate's, and two of each
    # voter) precede a new leader. Both ends of the range are fitted to all measured curves together.
    fsync: { uniform: { min: 1.5ms, max: 4.5ms } }
  raft:
    election-timer: milliseconds # LogCabin draws whole milliseconds
    election-timeout: 150ms
    election-timeout-max: 300ms
    heartbeat-interval: 75ms # half the shortest election timeout, as in the paper
    blocking-writes: true # LogCabin: nothing else is done while term and vote go to disk
    pre-vote: false
    check-quorum: false

network:
  base-latency: 200us # 1 Gb/s Ethernet: an RTT of 0.4 ms

workload:
  kind: idle

faults:
  - at: 1s
    action: crash
    target: leader

stop:
  after: 5s
