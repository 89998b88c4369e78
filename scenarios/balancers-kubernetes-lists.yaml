# Do large lists hurt pick leader under Kubernetes? Only if they reach etcd. Today's API servers answer them from their caches.
#
#   etcdsim sweep balancers-kubernetes-lists --metrics user_latency_median
#
# The members and the lists of 5 MB are those of balancers-busy-leader, but the lists go through three API servers.
name: balancers-kubernetes-lists
description: >
  Does pick leader still pay off while Kubernetes clients list 300 MB or 1.5 GB of pods per second? Kubernetes 1.20 reads every
  consistent list from etcd, and 1.36 only the current revision. Expect the lists to burden a lone leader only with 1.20.

seed: 1

cluster:
  members: 3
  leader: m1
  disk: ssd
  apiservers: 3
  cpu: { cores: 2 }
  client-cpu: { cores: 16 } # so that the API servers' cores are not the bottleneck
  prefill: { size: 5.5MB, keys: 500, prefix: /registry/pods/default/ }

network:
  members:
    egress: { delay: 1ms } # one-way

workload:
  kind: kubernetes
  nodes: 100
  pod-lists: 60/s # set by the axis below
  probe: { updates: 120/s, size: 10kB }

stop:
  after: 3s

sweep:
  axes:
    workload.version: ["1.20", "1.36"]
    workload.pod-lists: [60/s, 300/s]
    client.balancer: [round-robin, pick-leader]
  replications: 3
