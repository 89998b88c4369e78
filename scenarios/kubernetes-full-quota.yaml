# Events fill etcd's quota in a Kubernetes cluster with 100 nodes.
#
#   etcdsim run kubernetes-full-quota
#   etcdsim run kubernetes-full-quota --set "faults=[]"            no operator action
#
# The quota is a sixteenth of etcd's default, so that the run is short. `full-database` compares the remedies.
name: kubernetes-full-quota
description: >
  What does a Kubernetes cluster notice when events fill the quota of its etcd? All containers keep running, and reads work.
  But all writes fail, including lease renewals. So within 12 s, the controller manager and the scheduler both lose their
  leases, and new pods are rejected. No node is marked NotReady, although none can renew its lease: that would be a write too.
  Once the events are deleted, the databases compacted and defragmented, and the alarm disarmed, everything recovers within
  5 s.

seed: 1

cluster:
  members: 3
  version: "3.6"
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 128MiB }
  prefill: { size: 125MB, keys: 90000, prefix: /registry/events/ } # 128 MiB are 134 MB

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 100
  pods: 2/s

faults: # what an operator does, a minute later
  - { at: 70s, action: delete-keys, target: m1, prefix: /registry/events/ }
  - { at: 75s, action: compact, target: m1 }
  - { at: 80s, action: defragment-all, target: m1 }
  - { at: 85s, action: disarm, target: m1 }

stop:
  after: 95s
