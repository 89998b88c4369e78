# The network between the members loses packets.
#
#   etcdsim run incidents/lossy-network
#   etcdsim sweep incidents/lossy-network         the same with less packet loss
name: lossy-network
description: >
  One packet in ten is lost. That narrows TCP's window to a few packets, so it often retransmits only after 200 ms or more, and
  everything behind waits. Disks and CPUs are idle meanwhile.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members: { egress: { delay: 0.4ms, loss: 10% } }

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
    network.members.egress.loss: [10%, 1%]
