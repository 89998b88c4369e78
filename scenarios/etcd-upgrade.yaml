# etcd is upgraded from 3.5 to 3.6 while a Kubernetes cluster uses it.
#
#   etcdsim run etcd-upgrade                                            ends while the second member shuts down
#   etcdsim run etcd-upgrade --set stop.after=60s                       the whole upgrade
#   etcdsim run etcd-upgrade --set "faults[0].target=m1"                the leader first: it hands over, perhaps more than once
#   etcdsim drill etcd-upgrade --failures "upgrade,member-restarts"
name: etcd-upgrade
description: >
  What does a Kubernetes cluster notice when its etcd is upgraded, one member at a time? Hardly anything. Each member sends
  its clients to the others, waits 7 s for their watches, and is back two seconds later. The leader transfers leadership before it
  stops. The cluster version changes only when the last member is upgraded, after about 40 s.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  prefill: { size: 500MB, keys: 100000 }

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 30
  pods: 1/s

faults:
  - { at: 10s, action: rolling-restart, target: m2, version: "3.6" } # m1, which leads, is the last

stop:
  after: 30s
