# A fourth member joins a cluster that is in use: first as a learner, without a vote.
#
#   etcdsim run learner
#   etcdsim run learner --set "faults[0].promote=false"                                        it stays a learner
#   etcdsim run learner --set "faults=[{at: 5s, action: change-members, change: add, target: m4}]"   the old way: it votes at once
name: learner
description: >
  What happens when a member joins a cluster with a 1 GB database? As a learner, it gets the whole database from the leader,
  while three members vote as before. etcd refuses to promote it until it has 90 % of the log, so kubeadm keeps retrying.

seed: 1

cluster:
  members: [m1, m2, m3, { name: m4, spare: true }]
  leader: m1
  disk: ssd
  prefill: { size: 1GB, keys: 250000 }

network:
  members: { line-rate: 1Gbit }

workload:
  kind: open-loop
  operations: { put: 1, lget: 3 }
  rate: 50/s
  value-size: 1kB

faults:
  - { at: 5s, action: add-learner, target: m4, promote: true }

stop:
  after: 30s
