# How long is a cluster without a leader when the leader is killed, and how long does a client take to notice?
#
#   etcdsim run reproduce/leader-kill
#   etcdsim sweep reproduce/leader-kill
#   etcdsim reproduce leader-kill                    against what was measured
#
# One client, one put in flight. The outcome depends on where that put is. If the dead leader has already replicated it, it
# succeeds as soon as there is a new leader. If it is still on its way to the dead leader, nothing proposes it again, and
# the client waits for its own timeout.
name: leader-kill
description: >
  What does a sequential client see when the leader dies? Expect an election of 1 to 2 s, and for two thirds of the clients a
  whole timeout of 5 s instead: a put that a follower forwarded to the dead leader is lost.

seed: 1

cluster:
  members: 3
  version: "3.4" # PreVote is off
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2

network:
  members:
    egress: { delay: 45ms }

client:
  balancer: round-robin

workload:
  kind: sequential
  operations: put
  timeout: 5s

faults:
  - { at: 1000ms, action: crash, target: leader } # kill -9; it does not come back

stop:
  after: 9s

sweep:
  axes:
    network.members.egress.delay: [0ms, 45ms]
    # Spread over one round-robin cycle (0.6 s at 45 ms), since the outcome depends on where the put is when the leader dies.
    faults[0].at: [1000ms, 1100ms, 1200ms, 1300ms, 1400ms, 1500ms]
  replications: 2
