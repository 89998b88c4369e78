# A follower is cut off from its peers for 30 s. Its clients stay connected.
#
#   etcdsim run slow-return                                   the longest gap minus 30 s is the time that it needs to return
#   etcdsim run slow-return --set cluster.patch=37            with the fix
#   etcdsim sweep slow-return --vary "cluster.patch=36,37" --vary "faults[0].for=10s,30s,60s" --metrics longest_gap
#   etcdsim verify slow-return                                the same on real etcd, in the release that is installed
name: slow-return
description: >
  How soon does a member serve again when a partition ends? With etcd 3.5.36, its streams from the other members wait for TCP's
  next retransmission, which is twice as late each time. After a partition of 30 s, the member serves nothing for another 25 s.
  3.5.37, 3.6.18 and 3.7.5 have a fix, and return after a second or two, as 3.4 does.

seed: 1

cluster:
  members: 3
  version: "3.5"
  patch: 36 # the last one without the fix
  disk: memory
  leader: m1

network:
  members: { egress: { delay: 2.5ms } }

client:
  balancer: { name: fixed, to: m2 }

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 20/s
  timeout: 5s

faults:
  - { at: 3s, action: partition, from: peers, target: m2, for: 30s }

stop:
  after: 80s
