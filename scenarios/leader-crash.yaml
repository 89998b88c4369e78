# What happens if the leader dies while a control plane starts?
#
#   etcdsim run leader-crash
#   etcdsim run leader-crash --set "faults=[]"                                     the same without the crash
#   etcdsim sweep leader-crash                                                     what the crash costs: both, several times
#   etcdsim run leader-crash --set cluster.raft.election-timeout=3s
#   etcdsim sweep leader-crash --vary "client.balancer=round-robin,pick-leader"
#
# The timeline shows the crash, the election, and when the dead member comes back as a follower.
name: leader-crash
description: >
  How much later does a control plane start if etcd's leader is killed meanwhile? Expect no responses until the next election,
  which takes 1 to 2 s. Requests that were just forwarded to the dead leader are lost, and their clients wait for their
  timeout. No acknowledged write should be lost.

seed: 1

cluster:
  members: 3
  version: "3.6"
  leader: m1 # so that the same member is killed every time
  disk: ssd

network:
  members:
    egress: { delay: 15ms }

client:
  balancer: round-robin
  request-timeout: 7s # without it, some calls would wait for the dead leader's response for ever

workload:
  kind: kube-apiserver-init # a kube-apiserver, then a controller manager and a scheduler, on an empty etcd
  version: "1.36"

faults:
  - at: 12s # after the start of the workload: the apiserver creates its roles then, one after another
    action: crash # kill -9: memory and unsynced writes are lost
    target: leader # whichever member leads at that time
    for: 10s # then the process starts again, from its disk

stop:
  after: 10m

sweep:
  axes:
    faults: # without and with the crash
      - []
      - [{ at: 12s, action: crash, target: leader, for: 10s }]
    client.balancer: [round-robin, pick-leader]
  replications: 5
