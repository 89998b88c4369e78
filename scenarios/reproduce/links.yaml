# Does a link do to packets what its queueing discipline says?
#
#   etcdsim reproduce links
#
# The suite sends single packets from m1 to m2 under one discipline after the other (network.members.egress), and compares
# what arrives with the closed form of each. Nothing else runs on the hosts.
name: links
description: >
  How do delay, jitter, loss, bursts, duplicates, reordering, rate and queue limit act on packets, compared with their closed
  forms? Expect no difference beyond sampling error.

seed: 1

cluster:
  members: 2
  version: "3.5"

network:
  base-latency: 0ms # netem alone
  members:
    egress: { delay: 50ms, jitter: 10ms }

workload:
  kind: idle

stop:
  after: 1s
