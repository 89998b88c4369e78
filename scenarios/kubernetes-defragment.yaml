# etcd's leader is defragmented while 500 nodes depend on it.
#
#   etcdsim run kubernetes-defragment
#   etcdsim sweep kubernetes-defragment                                        leader or follower, 1 or 4 GiB
#   etcdsim run kubernetes-defragment --set cluster.prefill.size=1GiB          short enough to do no harm
name: kubernetes-defragment
description: >
  What happens to a cluster of 500 nodes when its etcd leader is defragmented? The leader serves no requests for 22 s, and is
  not replaced, since it still sends heartbeats. In most runs, a controller manager or scheduler gets no response for 10 s and
  loses its lease, and no replica takes over for another 20 s. Defragmenting a follower does the same, because a third of all requests
  go to it. With 1 GiB instead of 4, it finishes before any lease is lost.

seed: 1

cluster:
  members: 3
  version: "3.6"
  disk: ssd
  leader: m1
  raft: { quota-backend-bytes: 8GiB }
  prefill: { size: 4GiB, keys: 1000000 }

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 500
  pods: 1/s

faults:
  - { at: 10s, action: defragment, target: leader }

stop:
  after: 1m

sweep:
  axes:
    cluster.prefill.size: [1GiB, 4GiB]
    faults[0].target: [leader, follower]
  replications: 3
